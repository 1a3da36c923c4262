import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// A node's work on threads. It looks up the root (the first message of the thread) for each new reply, and proposes
/// the threads' read marks in batches.
final class ThreadKeeper: NodeFeature {
    private struct Place: Hashable {
        var conversation: ConversationID
        var root: UInt64
    }

    /// The most read marks of one user that can wait for the next batch. With so many, the batch is proposed at once.
    private static let maxMarksOfUser: Int = 256
    private static let ticksPerBatch: UInt64 = 2

    let life: NodeLife
    private let parts: FeatureParts
    private var marks: [UserID: [Place: UInt64]] = [:]
    /// The read marks from devices that do not support threads. Such a device shows replies among the other messages,
    /// so its mark also applies to the conversation's threads, if there are any.
    private var plainMarks: [UserID: [Place: UInt64]] = [:]

    init(_ parts: FeatureParts) {
        life = parts.life
        self.parts = parts
    }

    static func of(_ node: isolated Node) -> ThreadKeeper { node.features.threads }

    var metrics: [MetricsView.Family] { [] }
    func stop() {
        marks = [:]
        plainMarks = [:]
    }

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        let announce: @Sendable (ThreadNewsDuty.Errand) -> Void = callback { keeper, news in
            for (conversation, users) in news {
                keeper.parts.replicas[of: conversation]?.onCore { $0.announceCounts(of: conversation, to: users) }
            }
        }
        return [Assignment(ThreadNewsDuty()) { news, _ in announce(news) }]
    }

    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion) {
        guard case .complete = stage, let given = send.details?.thread else { return done(.accept(send)) }
        parts.leaders.ask(ThreadRootRead(conversation: send.conversation, seq: given.root, user: send.sender)) {
            result in
            switch result {
            case .success(let reply):
                var completed = send
                // Keep the hash of the message as its sender wrote it. If the client retries when the root can no
                // longer be found, the retry is compared with that hash.
                if reply.root != given.root { completed.originalHash = ContentHash.of(send) }
                completed.details?.complete(reply)
                done(.accept(completed))
            case .failure(.unknownMessage), .failure(.notMember), .failure(.unknownConversation): done(.accept(send))
            case .failure: done(.settled(.rejected(.unavailable)))
            }
        }
    }

    func noteRead(_ mark: ClientRead, by user: UserID, knowsThreads: Bool) {
        let place = Place(conversation: mark.conversation, root: mark.thread ?? ThreadFollow.allThreads)
        func note(in marks: inout [UserID: [Place: UInt64]]) {
            marks[user, default: [:]][place] = max(mark.seq, marks[user]?[place] ?? 0)
        }
        if mark.thread != nil || mark.includesThreads {
            note(in: &marks)
        } else if !knowsThreads {
            note(in: &plainMarks)
        }
        if max(marks[user]?.count ?? 0, plainMarks[user]?.count ?? 0) >= Self.maxMarksOfUser { proposeMarks() }
    }

    func tick(_ tick: UInt64) { if tick % Self.ticksPerBatch == 0 { proposeMarks() } }

    private func proposeMarks() {
        for command in take(&marks) { propose(command) }
        for command in take(&plainMarks) {
            let conversations = Set(command.conversations).sorted()
            let answered = callback { (keeper, result: Result<[ConversationID], Rejection>) in
                let withReplies = Set((try? result.get()) ?? [])
                keeper.propose(MarkThreadsCommand(command.marks.filter { withReplies.contains($0.conversation) }))
            }
            parts.leaders.ask(
                WithRepliesRead(among: conversations), of: conversations.first.map { context.partition(of: $0) },
                answered)
        }
    }

    private func take(_ marks: inout [UserID: [Place: UInt64]]) -> [MarkThreadsCommand] {
        guard !marks.isEmpty else { return [] }
        let all: [ThreadMark] = exchange(&marks, with: [:]).flatMap { user, own in
            own.map { ThreadMark(user: user, conversation: $0.conversation, root: $0.root, seq: $1) }
        }
        return MarkThreadsCommand.batches(of: all, partitions: configuration.partitions)
    }

    private func propose(_ command: MarkThreadsCommand) {
        if !command.marks.isEmpty { parts.leaders.call(.propose(Command(command))) { _ in } }
    }
}
