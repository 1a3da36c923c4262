package import RoostChat
package import RoostCore
import RoostModel

/// Tells the partitions of a user's conversations of a change in their account, and then settles its `OwedTouch`. The node
/// that was asked for the change tries first. What it leaves undone, the account's leader repeats until it succeeds.
final class ListToucher: NodeFeature {
    /// The leader takes up the touches of at most so many users each second.
    private static let repeatedAtOnce: Int = 256
    /// An attempt waits so many nanoseconds for each answer.
    private static let patience: UInt64 = 1_000_000_000

    let life: NodeLife
    private let leaders: LeaderCalls
    private let streams: IncomingStreams
    private let replicas: Replicas
    /// These touches were owed a second ago, so their first attempt has had its time.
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

    /// While one partition has no leader, each attempt would only make the others tell their sessions again.
    private func canReachAll(of user: UserID) -> Bool {
        replicas[of: user]?.onCore { $0.state.footprint(of: user) }.all.contains(where: streams.isLeaderless) == false
    }

    func settleTouches(of user: UserID, then done: @escaping @Sendable () -> Void) {
        let answered = callback { (toucher, result: Result<HomeAnswer<[OwedTouch]>, Rejection>) in
            guard case .success(let owed) = result, !owed.value.isEmpty else { return done() }
            let settle = Command(SettleTouchesCommand(owed.value, of: user))
            let proposed = toucher.callback { (toucher, areAllDone: Bool) in
                if areAllDone { toucher.leaders.call(.propose(settle)) { _ in } }
                done()
            }
            toucher.propose(owed.value.flatMap { owed.footprint.all.map($0.command) }, then: proposed)
        }
        leaders.ask(OwedTouchesRead(of: user), deadline: now + Self.patience, answered)
    }

    func propose(_ commands: [TouchConversationsCommand], then done: @escaping @Sendable (_ areAllDone: Bool) -> Void) {
        let calls: [(PartitionID, CallKind)] = commands.map { ($0.partition, .propose(Command($0))) }
        leaders.callEach(calls, .skipsLeaderless, deadline: now + Self.patience) { outcomes in
            done(outcomes.allSatisfy { $0.result == .done })
        }
    }
}

extension Node {
    package func touchConversations(of user: UserID, cause: TouchConversationsCommand.Cause) async {
        guard links.spoken < News.since else {
            return await withCheckedContinuation { done in features.lists.settleTouches(of: user) { done.resume() } }
        }
        // During an upgrade there is only this one attempt. If it fails, `ListState.lifetime` mends the lists.
        let commands = await footprint(of: user).map { TouchConversationsCommand(of: user, in: $0, cause: cause) }
        await withCheckedContinuation { done in features.lists.propose(commands) { _ in done.resume() } }
    }
}
