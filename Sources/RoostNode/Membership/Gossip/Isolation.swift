import Logging
import RoostChat
internal import RoostCore
import RoostModel

/// Runs the `IsolationPolicy`: closes sessions while this node reaches no majority, and takes back the devices that have
/// found no better node.
final class Isolation: NodePart {
    /// What a device's last session was granted. Its user's leader may be out of reach, so the next session reuses it.
    struct FormerSession: Sendable {
        var grant: SessionGrant
        var partitions: PartitionSet
        var token: TokenStamp?
    }

    /// One pass over all sessions takes this many ticks, so that the other nodes are not flooded.
    private static let ticksPerPass: Int = 10

    let life: NodeLife
    private let links: Links
    private let users: Users
    private var policy: IsolationPolicy
    /// Only devices that the policy remembers have one.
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
        let wasIsolated: Bool = isIsolated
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

    /// Nil unless the device was sent away, and comes back with the same token.
    func formerSession(for request: SessionRequest) -> FormerSession? {
        former[request.user]?[request.device].flatMap { $0.token == request.token ? $0 : nil }
    }

    /// Some of the user's tokens have ended, so only their leader can admit them again.
    func forget(_ user: UserID) { former[user] = nil }
}

extension Device {
    /// The next session gets a new generation, and a `welcome` without `limited`.
    func endLimitedSession() { close(code: 1013, reason: "this session was limited: connect again") }
}

extension SessionRefusal {
    package static let isolation: String = "this node reaches no majority of the cluster: connect to another"
}
