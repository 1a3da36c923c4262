import RoostChat
import RoostCore
import RoostProtocol

/// Ends the sessions whose API key has been revoked, or whose token's signing key has been removed.
///
/// API keys are stored in partition 0, which does not know where their sessions are. So a node reads them twice a
/// second for as long as it has such sessions, and does not depend on a notice that could be lost.
final class KeyWatcher: NodeFeature {
    private static let ticksPerCheck: UInt64 = 5
    /// After this many ticks, which are a minute, the origins of sessions that have ended are forgotten.
    private static let ticksPerSweep: UInt64 = 600

    let life: NodeLife
    private let leaders: LeaderCalls
    private let users: Users
    /// The origins of this node's sessions that name an API key.
    private var origins: Set<TokenOrigin> = []
    private var isReading: Bool = false
    /// The ids of the signing keys at the last check.
    private var signingKeys: [String] = []

    init(_ parts: FeatureParts) {
        life = parts.life
        leaders = parts.leaders
        users = parts.users
    }

    static func of(_ node: isolated Node) -> KeyWatcher { node.features.keys }

    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }
    func stop() {}

    func opened(_ device: Device) { watch(device.request.token) }

    func watch(_ token: TokenStamp?) {
        if let origin = token?.origin, origin.key != nil { origins.insert(origin) }
    }

    func tick(_ tick: UInt64) {
        guard tick % Self.ticksPerCheck == 0 else { return }
        checkSigningKeys()
        if tick % Self.ticksPerSweep == 0, !origins.isEmpty {
            origins = []
            for device in users.allDevices { watch(device.onCore { $0.token.stamp }) }
        }
        if !origins.isEmpty, !isReading { checkAPIKeys() }
    }

    private func checkAPIKeys() {
        isReading = true
        // The read may miss a key that is made after it began, so it judges only the sessions that are here already.
        let judged = origins
        leaders.ask(
            APIKeysRead(),
            callback { watcher, result in
                watcher.isReading = false
                guard case .success(let keys) = result else { return }
                let ended = judged.filter { !$0.isBacked(by: keys, at: watcher.context.clusterTime) }
                guard !ended.isEmpty else { return }
                watcher.origins.subtract(ended)
                watcher.endSessions { $0.stamp.map { ended.contains($0.origin) } == true }
            })
    }

    private func checkSigningKeys() {
        guard let present = life.node?.onCore({ $0.signing.keys.map(\.id) }), !present.isEmpty else { return }
        let removed = exchange(&signingKeys, with: present).filter { !present.contains($0) }
        if !removed.isEmpty { endSessions { $0.backing.signingKey.map(removed.contains) == true } }
    }

    private func endSessions(where hasEnded: @Sendable (SessionTokenState) -> Bool) {
        for device in users.allDevices { device.onCore { if hasEnded($0.token) { $0.endAsRevoked(.revoked) } } }
    }
}
