import Logging
import NIOCore
package import RoostChat
internal import RoostCore
import RoostModel

/// Token signing keys. The leader of partition 0 creates them; its replicas learn them from the log, and other nodes
/// ask. A new key is used once every live node has it. An old key is removed when its tokens have expired.
extension Node {
    /// How long a node may keep signing with the old key because it has not heard of the new one.
    private static let keyGraceSeconds: Int64 = 600

    /// The leader of partition 0 makes the first key; every replica of the partition learns it from the log.
    func ensureSigningKey() {
        guard let partition = partitions[0], signing.keys.isEmpty, !signing.isBusy,
            partition.onCore({ $0.isLeader && $0.state.signingKeys.isEmpty })
        else {
            fetchSigningKeys()
            return
        }
        signing.isBusy = true
        call(.propose(Command(makeSigningKey())), partition: 0) { [weak self] _ in
            self?.onCore { $0.signing.isBusy = false }
        }
    }

    /// A node without a replica of partition 0, or with one that is being filled, asks for the keys.
    private func fetchSigningKeys() {
        guard signing.keys.isEmpty, record != nil else { return }
        askForSigningKeys()
    }

    private func askForSigningKeys() {
        guard !signing.isBusy else { return }
        signing.isBusy = true
        ask(SigningKeysRead()) { [weak self] answer in
            self?.onCore { node in
                node.signing.isBusy = false
                if case .success(let keys) = answer, !keys.isEmpty { node.signingKeysChanged(keys) }
            }
        }
    }

    func signingKeysChanged(_ keys: [SigningKey]) { signing.keys = keys }

    /// Whether this node has exactly the keys that the leader of partition 0 has; if not, it asks for them.
    func holdsKeys(_ digest: UInt64) -> Bool {
        if SigningKey.digest(of: signing.keys) == digest { return true }
        askForSigningKeys()
        return false
    }

    /// Runs once a second on the leader of partition 0: checks who has the keys, then advances the rotation.
    func tendSigningKeys() {
        guard phase == .serving, let partition = partitions[0],
            let keys = partition.onCore({ $0.isLeader ? $0.state.signingKeys : nil }), !keys.isEmpty
        else {
            signing.held = KeysHeld()
            return
        }
        let digest = SigningKey.digest(of: keys)
        if signing.held.digest != digest { signing.held = KeysHeld(digest: digest) }
        let alive = peers.keys.filter { $0 != me && swim.state(of: $0)?.status == .alive }.sorted()
        for node in alive where !signing.held.nodes.contains(node) && !signing.held.asked.contains(node) {
            signing.held.asked.insert(node)
            let deadline = context.clock.now() + 2_000_000_000
            ask(KeysHeldRead(digest: digest), of: 0, at: node, deadline: deadline) { [weak self] answer in
                self?.onCore { $0.answered(answer, by: node, about: digest) }
            }
        }
        if alive.allSatisfy({ signing.held.nodes.contains($0) }) { stepKeys(keys) }
    }

    private func answered(_ answer: Result<Bool, Rejection>, by node: NodeID, about digest: UInt64) {
        guard signing.held.digest == digest else { return }
        signing.held.asked.remove(node)
        if answer == .success(true) { signing.held.nodes.insert(node) }
    }

    /// A node that restarts fetches the keys again.
    func forgetKeysHeld(by node: NodeID) {
        signing.held.nodes.remove(node)
        signing.held.asked.remove(node)
    }

    private func stepKeys(_ keys: [SigningKey]) {
        guard !signing.isBusy else { return }
        let command: Command
        if let pending = keys.first(where: { $0.activeAt == 0 }) {
            command = Command(ActivateSigningKeyCommand(id: pending.id))
        } else if let old = expiredKey(keys) {
            command = Command(RemoveSigningKeyCommand(id: old.id))
        } else {
            return
        }
        signing.isBusy = true
        context.logger.notice("signing keys: \(command.keyStep)")
        call(.propose(command), partition: 0) { [weak self] _ in
            self?.onCore { $0.signing.isBusy = false }
        }
    }

    /// A key whose successor has been active for longer than a token lives.
    private func expiredKey(_ keys: [SigningKey]) -> SigningKey? {
        let ordered = keys.filter { $0.activeAt > 0 }.sorted { ($0.activeAt, $0.id) < ($1.activeAt, $1.id) }
        guard ordered.count > 1 else { return nil }
        let kept = (Int64(configuration.security.tokenLifetimeSeconds) + Self.keyGraceSeconds) * 1_000_000
        return ordered[1].activeAt + kept < clusterTime ? ordered[0] : nil
    }

    /// Adds a key, which starts a rotation. If one is already in progress, returns its key.
    package func rotateSigningKey() async -> Result<SigningKey, Rejection> {
        if let pending = await refreshSigningKeys()?.first(where: { $0.activeAt == 0 }) { return .success(pending) }
        let key = makeSigningKey()
        if case .rejected(let rejection) = await propose(Command(key)) { return .failure(rejection) }
        return .success(key)
    }

    package func signingKeys() async -> [SigningKey] {
        if !signing.keys.isEmpty { return signing.keys }
        return (try? await read(SigningKeysRead()).get()) ?? []
    }

    /// Asks partition 0, so that a token is not refused because its key is new.
    package func refreshSigningKeys() async -> [SigningKey]? {
        guard case .success(let keys) = await read(SigningKeysRead()), !keys.isEmpty else { return nil }
        signing.keys = keys
        return keys
    }

    func makeSigningKey() -> SigningKey {
        let id = UUID128.version4(using: &generator)
        return SigningKey(
            id: id.description, secret: ByteBuffer(bytes: context.secretBytes(32)), createdAt: context.clock.wall())
    }
}

/// The keys that sign tokens, as this node knows them.
package struct SigningKeys {
    package var keys: [SigningKey] = []
    var held = KeysHeld()
    /// Keys are being asked for, or a change of them is being proposed.
    var isBusy = false
}

/// The nodes that have confirmed holding the keys with this digest.
struct KeysHeld {
    var digest: UInt64?
    var nodes: Set<NodeID> = []
    var asked: Set<NodeID> = []
}

extension Command {
    fileprivate var keyStep: String {
        switch self {
        case .other(let key as ActivateSigningKeyCommand): "every live node has \(key.id), which is now in use"
        case .other(let key as RemoveSigningKeyCommand): "\(key.id) is removed: all of its tokens have expired"
        default: ""
        }
    }
}
