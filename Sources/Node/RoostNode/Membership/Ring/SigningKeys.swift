import Logging
import NIOCore
package import RoostChat
import RoostCore

/// Keeps and rotates the keys that sign users' tokens.
///
/// The leader of partition 0 creates the keys. That partition's replicas learn them from the log, and other nodes ask
/// for them. A new key is used once every live node has it. An old key is removed when its tokens have expired.
package final class SigningKeys: NodePart {
    /// The nodes that have confirmed holding the keys with this digest.
    private struct Held {
        var digest: UInt64?
        var nodes: Set<NodeID> = []
        var asked: Set<NodeID> = []
    }

    /// How long a node may keep signing with the old key because it has not heard of the new one.
    private static let keyGraceSeconds: Int64 = 600

    let life: NodeLife
    private let links: Links
    private let leaders: LeaderCalls
    private let replicas: Replicas
    private let gossip: Gossip
    /// The keys that this node knows.
    package private(set) var keys: [SigningKey] = []
    private var held = Held()
    /// Whether this node is waiting for a read of the keys, or for a change of them that it has proposed.
    private var isBusy = false

    init(_ life: NodeLife, _ links: Links, _ leaders: LeaderCalls, _ replicas: Replicas, _ gossip: Gossip) {
        self.life = life
        self.links = links
        self.leaders = leaders
        self.replicas = replicas
        self.gossip = gossip
    }

    static func of(_ node: isolated Node) -> SigningKeys { node.signing }

    func learned(_ keys: [SigningKey]) { self.keys = keys }

    /// Gets a key if this node has none. The leader of partition 0 creates the first key, and every replica of that
    /// partition learns it from the log. A node without a replica, or with one that is still being filled, asks the
    /// leader for the keys.
    func ensureKey() {
        guard keys.isEmpty, !isBusy else { return }
        guard replicas[0]?.onCore({ $0.isLeader && $0.state.signingKeys.isEmpty }) == true else { return askForKeys() }
        propose(Command(makeKey()))
    }

    private func propose(_ command: Command) {
        isBusy = true
        leaders.call(.propose(command), partition: 0, callback { signing, _ in signing.isBusy = false })
    }

    private func askForKeys() {
        guard !exchange(&isBusy, with: true) else { return }
        leaders.ask(
            SigningKeysRead(),
            callback { signing, result in
                signing.isBusy = false
                if case .success(let keys) = result, !keys.isEmpty { signing.keys = keys }
            })
    }

    /// Returns whether this node's keys have this digest, which comes from the leader of partition 0. If they do not,
    /// it asks the leader for its keys.
    func holds(_ digest: UInt64) -> Bool {
        if SigningKey.digest(of: keys) == digest { return true }
        askForKeys()
        return false
    }

    /// On the leader of partition 0, checks which nodes have the current keys, and then takes the next step of a key
    /// rotation. Called once a second.
    func tend(time: Int64) {
        guard life.phase == .serving, let keys = replicas[0]?.onCore({ $0.isLeader ? $0.state.signingKeys : [] }),
            !keys.isEmpty
        else { return held = Held() }
        let digest = SigningKey.digest(of: keys)
        if held.digest != digest { held = Held(digest: digest) }
        let alive = links.others.filter { gossip.status(of: $0) == .alive }
        for node in alive where !held.nodes.contains(node) && held.asked.insert(node).inserted {
            leaders.ask(
                KeysHeldRead(digest: digest), of: 0, at: node, deadline: now + 2_000_000_000,
                callback { $0.answered($1, by: node, about: digest) })
        }
        if alive.allSatisfy(held.nodes.contains), !isBusy { step(keys, time: time) }
    }

    private func answered(_ result: Result<Bool, Rejection>, by node: NodeID, about digest: UInt64) {
        guard held.digest == digest else { return }
        held.asked.remove(node)
        if result == .success(true) { held.nodes.insert(node) }
    }

    /// Forgets that a node has the keys, when its link is lost. It may be restarting, and must then fetch them again.
    func forget(_ node: NodeID) {
        held.nodes.remove(node)
        held.asked.remove(node)
    }

    private func step(_ keys: [SigningKey], time: Int64) {
        if let pending = keys.first(where: { $0.activeAt == 0 }) {
            context.logger.notice("signing keys: every live node has \(pending.id), which is now in use")
            propose(Command(ActivateSigningKeyCommand(id: pending.id)))
        } else if let old = expiredKey(keys, time: time) {
            context.logger.notice("signing keys: \(old.id) is removed: all of its tokens have expired")
            propose(Command(RemoveSigningKeyCommand(id: old.id)))
        }
    }

    /// Returns the oldest key if its successor has been active for longer than a token lives, plus the grace period.
    private func expiredKey(_ keys: [SigningKey], time: Int64) -> SigningKey? {
        let ordered = keys.filter { $0.activeAt > 0 }.sorted { ($0.activeAt, $0.id) < ($1.activeAt, $1.id) }
        guard ordered.count > 1 else { return nil }
        let kept = (Int64(configuration.security.tokenLifetimeSeconds) + Self.keyGraceSeconds) * 1_000_000
        return ordered[1].activeAt + kept < time ? ordered[0] : nil
    }

    func makeKey() -> SigningKey {
        let id = UUID128.version4(using: &life.generator)
        return SigningKey(
            id: id.description, secret: ByteBuffer(bytes: context.secretBytes(32)), createdAt: context.clock.wall())
    }
}
