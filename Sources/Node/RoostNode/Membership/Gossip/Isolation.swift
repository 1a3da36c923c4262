import Logging
import RoostChat
internal import RoostCore
import RoostModel

/// Closes clients' sessions while this node cannot reach a majority of the nodes, so that they connect elsewhere, and
/// admits again the devices that have found no better node. `IsolationPolicy` makes the decisions.
final class Isolation: NodePart {
    /// What a device was granted for its last session. The leader of its user's partition may be unreachable, so the
    /// device's next session reuses this.
    struct FormerSession: Sendable {
        var grant: SessionGrant
        var partitions: PartitionSet
        var token: TokenStamp?
    }

    /// One pass over all sessions takes this many ticks of 100 ms, so that the other nodes are not flooded with
    /// reconnecting clients.
    private static let ticksPerPass: Int = 10

    let life: NodeLife
    private let links: Links
    private let users: Users
    private var policy: IsolationPolicy
    /// The last sessions of the devices that were sent away. The policy's capacity limits their number.
    private var former: [UserID: [DeviceID: FormerSession]] = [:]
    /// The sessions that the present pass has yet to visit, and how many it visits in a tick.
    private var pass: (slots: ArraySlice<UInt32>, pace: Int) = ([], 0)

    init(_ life: NodeLife, _ links: Links, _ users: Users) {
        self.life = life
        self.links = links
        self.users = users
        policy = IsolationPolicy(
            capacity: 2 * life.context.configuration.limits.maxConnections,
            electionMilliseconds: life.context.configuration.timing.electionMilliseconds)
    }

    static func of(_ node: isolated Node) -> Isolation { node.isolation }

    var isIsolated: Bool { policy.isIsolated }

    func tick() {
        let wasIsolated = isIsolated
        if life.phase == .serving { policy.tick(hearsMajority: links.hearsMajority) }
        if isIsolated != wasIsolated { announce() }
        if isIsolated != wasIsolated || isIsolated && pass.slots.isEmpty {
            pass = (users.allDevices.map(\.slot)[...], users.deviceCount / Self.ticksPerPass + 1)
        }
        for _ in 0..<min(pass.pace, pass.slots.count) { users.device(pass.slots.removeFirst()).map(review) }
    }

    private func announce() {
        if isIsolated {
            context.logger.warning("this node reaches no majority of the nodes: it sends its clients to the others")
        } else {
            context.logger.notice("this node reaches a majority of the nodes again")
            former = [:]
        }
    }

    private func review(_ device: Device) {
        if policy.sendsAway(.init(user: device.request.user, device: device.id)) {
            former[device.request.user, default: [:]][device.id] = device.onCore {
                FormerSession(grant: $0.grant, partitions: $0.partitions.all, token: $0.token.stamp)
            }
            device.onCore { $0.close(code: 1013, reason: SessionRefusal.isolation) }
        } else if !isIsolated, device.isLimited {
            device.onCore { $0.endLimitedSession() }
        }
    }

    func refuses(_ request: SessionRequest) -> Bool {
        policy.refuses(.init(user: request.user, device: request.device))
    }

    /// Returns the device's last session if the device was sent away and has come back with the same token, and
    /// otherwise nil.
    func formerSession(for request: SessionRequest) -> FormerSession? {
        former[request.user]?[request.device].flatMap { $0.token == request.token ? $0 : nil }
    }

    /// Forgets the user's former sessions, because some of their tokens were revoked. Only the leader of the user's
    /// partition can then admit their devices again.
    func forget(_ user: UserID) { former[user] = nil }
}

extension Device {
    /// Closes a session that was opened while the node reached no majority. The client's next session is a regular one:
    /// it gets a new generation number, and a `welcome` frame without `limited`.
    func endLimitedSession() { close(code: 1013, reason: "this session was limited: connect again") }
}

extension SessionRefusal {
    package static let isolation: String = "this node reaches no majority of the cluster: connect to another"
}
