import RoostChat
package import RoostCore
import RoostModel

/// Tells the partitions of a user's conversations about a change in the user's account, such as a new name, so that
/// lists of conversations show it. Such a command to a partition is called a *touch*.
///
/// The account's partition records an `OwedTouch` with the change. That record is *settled*, which removes it, when all
/// partitions have been touched. The node that received the request for the change tries first. The leader of the
/// account's partition repeats whatever is left until it succeeds.
final class ListToucher: NodeFeature {
    /// The most users whose touches a leader repeats each second.
    private static let repeatedAtOnce: Int = 256
    /// The nanoseconds that an attempt waits for the result of each call.
    private static let timeout: UInt64 = 1_000_000_000

    let life: NodeLife
    private let leaders: LeaderCalls
    private let streams: IncomingStreams
    private let replicas: Replicas
    /// The touches that were already owed a second ago. Their first attempt has had enough time, so they may be
    /// repeated.
    private var owedBefore: Set<OwedTouch> = []
    private var underWay: Set<UserID> = []

    init(_ parts: FeatureParts) {
        life = parts.life
        leaders = parts.leaders
        streams = parts.streams
        replicas = parts.replicas
    }

    static func of(_ node: isolated Node) -> ListToucher { node.features.lists }

    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }
    func stop() { owedBefore = [] }

    func tick(_ tick: UInt64) {
        guard tick % 10 == 0 else { return }
        let owed = replicas.led.flatMap { $0.onCore { inPlace(&$0.state) { $0.owedTouches } } }
        let overdue = Set(owed.filter(owedBefore.contains).map(\.user)).subtracting(underWay).sorted()
        owedBefore = Set(owed)
        for user in overdue.lazy.filter(canReachAll).prefix(Self.repeatedAtOnce) {
            underWay.insert(user)
            settleTouches(of: user, then: callback { $0.underWay.remove(user) })
        }
    }

    /// Returns whether all partitions in which the user has conversations have a leader. While one has none, an attempt
    /// cannot succeed, and would only make the other partitions notify their sessions again.
    private func canReachAll(of user: UserID) -> Bool {
        replicas[of: user]?.onCore { $0.state.footprint(of: user) }.all.contains(where: streams.isLeaderless) == false
    }

    func settleTouches(of user: UserID, then done: @escaping @Sendable () -> Void) {
        let received = callback { (toucher, result: Result<HomeAnswer<[OwedTouch]>, Rejection>) in
            guard case .success(let owed) = result, !owed.value.isEmpty else { return done() }
            let settle = Command(SettleTouchesCommand(owed.value, of: user))
            let proposed = toucher.callback { (toucher, areAllDone: Bool) in
                if areAllDone { toucher.leaders.call(.propose(settle)) { _ in } }
                done()
            }
            toucher.propose(owed.value.flatMap { owed.footprint.all.map($0.command) }, then: proposed)
        }
        leaders.ask(OwedTouchesRead(of: user), deadline: now + Self.timeout, received)
    }

    private func propose(
        _ commands: [TouchConversationsCommand], then done: @escaping @Sendable (_ areAllDone: Bool) -> Void
    ) {
        let calls: [(PartitionID, CallKind)] = commands.map { ($0.partition, .propose(Command($0))) }
        leaders.callEach(calls, .skipsLeaderless, deadline: now + Self.timeout) { outcomes in
            done(outcomes.allSatisfy { $0.result == .done })
        }
    }
}

extension Node {
    package func touchConversations(of user: UserID) async {
        await withCheckedContinuation { done in features.lists.settleTouches(of: user) { done.resume() } }
    }
}
