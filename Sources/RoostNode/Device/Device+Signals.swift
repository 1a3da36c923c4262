import DequeModule
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Changed conversations to send to a client. They are looked up one at a time.
struct ConversationNewsQueue: Sendable {
    /// Beyond it the client finds out when it lists its conversations again.
    private static let limit = 1_000
    private var waiting: Deque<ConversationID> = []
    private var isBusy = false
    /// Partitions that the session has joined since it opened, and that are not listed yet; and lists under way.
    private var unlisted = PartitionSet()
    private var lists = 0
    /// What was added meanwhile, so that a list does not repeat it.
    private var added: Set<ConversationID> = []

    mutating func add(_ conversation: ConversationID) {
        if waiting.count < Self.limit, !waiting.contains(conversation) { waiting.append(conversation) }
        if lists > 0 || !unlisted.isEmpty, added.count < Self.limit { added.insert(conversation) }
    }

    mutating func expect(_ partitions: [PartitionID]) { for partition in partitions { unlisted[partition] = true } }

    /// The list will lack a conversation that the user has left again, so those with something unread count too.
    mutating func noteUnread(_ conversation: ConversationID, in partition: PartitionID) {
        if unlisted[partition] { add(conversation) }
    }

    /// True if the partition is to be listed. `listed` must follow.
    mutating func beginList(of partition: PartitionID) -> Bool {
        guard exchange(&unlisted[partition], with: false) else { return false }
        lists += 1
        return true
    }

    mutating func listed(_ conversations: [ConversationID]) {
        for conversation in conversations where !added.contains(conversation) { add(conversation) }
        lists -= 1
        if lists == 0, unlisted.isEmpty { added = [] }
    }

    mutating func next() -> ConversationID? {
        guard !isBusy, let next = waiting.popFirst() else { return nil }
        isBusy = true
        return next
    }

    mutating func done() { isBusy = false }
}

extension Device {
    /// Per session. Enough for a person who starts and stops typing.
    private static let signalRate = RateLimit(perSecond: 4, atOnce: 8)

    /// Only a piece that is refused gets an answer.
    func handle(_ signal: ClientSignal) {
        if case .append(let piece) = signal.kind { return take(own: piece, in: signal.conversation) }
        let now = context.clock.now()
        guard signals.take(Self.signalRate, now: now) == nil else { return }
        switch signal.kind {
        case .resend(let seq, let offset): answers.note(offset, of: AnswerID(signal.conversation, seq), now: now)
        case .stop(let seq): answers.noteStop(of: AnswerID(signal.conversation, seq), now: now)
        case .typing, .append: break
        }
        relay(signal.kind, in: signal.conversation)
    }

    func relay(_ kind: ClientSignal.Kind, in conversation: ConversationID) {
        node.onCore { $0.send([UserSignal(ClientSignal(kind, in: conversation), from: self.request.user)]) }
    }

    /// Tells the features that the user is busy here. What a client sends by itself does not count, or an idle desktop
    /// would seem to be in use.
    func noteActivity(_ frame: ClientFrame) {
        switch frame {
        case .send, .change, .signal, .read: break
        default: return
        }
        let now = context.clock.now()
        guard now >= activityNotedUntil else { return }
        activityNotedUntil = now + 10_000_000_000
        node.onCore { [request] in
            for feature in $0.features.all { feature.noteActivity(of: request.user, on: request.device) }
        }
    }

    func tell(_ told: SessionNews) {
        guard told.isOfAnswer ? request.streams : request.signals || wantsState, let socket else { return }
        let conversation = told.conversation
        switch told.kind {
        case .text(let text, let needsFocus):
            if socket.isWritable, !needsFocus || focus == conversation, !isRepeatedProfile(text, in: conversation) {
                write(text)
            }
        case .typing(let users):
            let others = users.filter { $0 != request.user }
            // Send an empty list only if the last one was not empty.
            guard socket.isWritable, !others.isEmpty || typists.contains(conversation) else { return }
            if others.isEmpty { typists.remove(conversation) } else { typists.insert(conversation) }
            write(TypingFrame(conversation: conversation, users: others))
        case .piece(let piece): offer(piece, in: conversation)
        case .lacks(let seq, let offset): resend(own: seq, in: conversation, from: offset)
        case .aboutAnswer(let text): if socket.isWritable { write(text) }
        case .changed: describe(conversation)
        case .outdated(let outdated): if wantsState { note(outdated, in: conversation) }
        }
    }

    /// Sends the whole conversation, with its members.
    func describe(_ conversation: ConversationID) {
        guard request.describe != nil else { return }
        news.add(conversation)
        describeNext()
    }

    /// The user's first conversations in a partition may have begun before the session subscribed there.
    func describeConversations(ofNew partition: PartitionID) {
        guard news.beginList(of: partition) else { return }
        let read = ConversationListRead(of: user.id, after: nil, limit: UInt32(ReadLimits.conversations))
        node.onCore {
            _ = $0.leaders.ask(read, of: partition) { [weak self] places in
                self?.onCore {
                    $0.news.listed((try? places.get())?.map(\.conversation) ?? [])
                    $0.describeNext()
                }
            }
        }
    }

    private func describeNext() {
        guard socket != nil, let describe = request.describe, let conversation = news.next() else { return }
        describe(conversation) { [weak self] description in
            self?.onCore { $0.described(conversation, as: description) }
        }
    }

    private func described(_ conversation: ConversationID, as description: ConversationFrame?) {
        news.done()
        if let description, socket != nil { write(description, of: conversation) }
        if description == nil, wantsState { schedule(afterMilliseconds: 1_000) { $0.describe(conversation) } }
        describeNext()
    }
}
