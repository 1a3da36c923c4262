import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// A node's work on threads: it looks up the root of each reply, and gathers the threads' read marks.
final class ThreadKeeper: NodeFeature {
    private struct Place: Hashable {
        var conversation: ConversationID
        var root: UInt64
    }

    /// So many marks of one user wait at most. Further ones are dropped, like a mark that is lost with its node.
    private static let maxMarksOfUser: Int = 256
    private static let ticksPerBatch: UInt64 = 2

    let life: NodeLife
    private let parts: FeatureParts
    private var marks: [UserID: [Place: UInt64]] = [:]

    init(_ parts: FeatureParts) { (life, self.parts) = (parts.life, parts) }

    static func of(_ node: isolated Node) -> ThreadKeeper { node.features.threads }

    var metrics: [MetricsView.Family] { [] }
    func stop() { marks = [:] }

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        let announce: @Sendable (ThreadNewsDuty.Errand) -> Void = callback { keeper, news in
            for (conversation, users) in news {
                keeper.parts.replicas[of: conversation]?.onCore { $0.announceChange(of: conversation, to: users) }
            }
        }
        return [Assignment(ThreadNewsDuty()) { news, _ in announce(news) }]
    }

    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion) {
        guard case .complete = stage, let given = send.details?.thread else { return done(.accept(send)) }
        parts.leaders.ask(ThreadRootRead(conversation: send.conversation, seq: given.root, user: send.sender)) {
            answer in
            switch answer {
            case .success(var reply):
                (reply.isAlsoInMain, reply.mentioned) = (given.isAlsoInMain, send.details?.mentions ?? [])
                var completed: SendCommand = send
                // If the send is repeated when the root cannot be found any more, it is compared as its sender wrote it.
                if reply.root != given.root { completed.originalHash = ContentHash.of(send) }
                completed.details?.thread = reply
                done(.accept(completed))
            case .failure(.unknownMessage), .failure(.notMember), .failure(.unknownConversation): done(.accept(send))
            case .failure: done(.settled(.rejected(.unavailable)))
            }
        }
    }

    func noteRead(_ mark: ClientRead, by user: UserID) {
        guard let root = mark.thread ?? (mark.includesThreads ? ThreadFollow.allThreads : nil) else { return }
        let place: Place = Place(conversation: mark.conversation, root: root)
        guard marks[user]?.count ?? 0 < Self.maxMarksOfUser || marks[user]?[place] != nil else { return }
        marks[user, default: [:]][place] = max(mark.seq, marks[user]?[place] ?? 0)
    }

    func tick(_ tick: UInt64) {
        guard tick % Self.ticksPerBatch == 0, !marks.isEmpty else { return }
        let all: [ThreadMark] = exchange(&marks, with: [:]).flatMap { user, own in
            own.map { ThreadMark(user: user, conversation: $0.conversation, root: $0.root, seq: $1) }
        }
        // Until all nodes know threads, there are none.
        guard parts.leaders.spoken >= MarkThreadsCommand.since else { return }
        for command in MarkThreadsCommand.batches(of: all, partitions: configuration.partitions) {
            _ = parts.leaders.call(.propose(Command(command))) { _ in }
        }
    }
}
