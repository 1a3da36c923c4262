import DequeModule
import NIOCore
import RoostCluster
import RoostModel
import RoostProtocol

/// Changed conversations to send to a client. They are looked up one at a time.
struct ConversationNewsQueue: Sendable {
    /// Beyond it the client finds out when it lists its conversations again.
    private static let limit = 1_000
    private var waiting: Deque<ConversationID> = []
    private var isBusy = false

    mutating func add(_ conversation: ConversationID) {
        if waiting.count < Self.limit, !waiting.contains(conversation) { waiting.append(conversation) }
    }

    mutating func next() -> ConversationID? {
        guard !isBusy, let next = waiting.popFirst() else { return nil }
        isBusy = true
        return next
    }

    mutating func done() { isBusy = false }
}

extension Session {
    /// Per session. Enough for a person who starts and stops typing.
    private static let signalRate = RateLimit(perSecond: 4, atOnce: 8)

    /// Never answered, even if it is dropped.
    func signalTyping(in conversation: ConversationID, isTyping: Bool) {
        guard signals.take(Self.signalRate, now: context.clock.now()) == nil else { return }
        let signal = TypingSignal(conversation: conversation, user: request.user, isTyping: isTyping)
        node.onCore { $0.signal(signal) }
    }

    /// Pushes to the user's other devices wait while they are busy here. What a client sends by itself does not count, or
    /// an idle desktop would delay every push.
    func noteActivity(_ frame: ClientFrame) {
        switch frame {
        case .send, .change, .typing, .read: break
        default: return
        }
        let now = context.clock.now()
        guard now >= activityNotedUntil else { return }
        activityNotedUntil = now + 10_000_000_000
        node.onCore { $0.push.activity.note(self.request.user, self.request.device, now: now) }
    }

    func tell(_ news: TypingNews) {
        guard request.signals, let socket, socket.isWritable else { return }
        let others = news.users.filter { $0 != request.user }
        // Send an empty list only if the last one was not empty.
        guard !others.isEmpty || typists.contains(news.conversation) else { return }
        if others.isEmpty { typists.remove(news.conversation) } else { typists.insert(news.conversation) }
        write(TypingFrame(conversation: news.conversation, users: others))
    }

    /// - Parameters:
    ///   - frame: encoded once for all receivers here.
    ///   - shown: only while the client shows this conversation.
    func tellSignal(_ frame: ByteBuffer, whileIn shown: ConversationID?) {
        if request.signals, shown == nil || shown == focus, let socket, socket.isWritable { write(frame) }
    }

    func tellNews(of conversation: ConversationID) {
        guard request.signals, request.describe != nil, socket != nil else { return }
        news.add(conversation)
        describeNext()
    }

    private func describeNext() {
        guard socket != nil, let describe = request.describe, let conversation = news.next() else { return }
        describe(conversation) { [weak self] description in
            self?.onCore { $0.described(conversation, description) }
        }
    }

    private func described(_ conversation: ConversationID, _ description: ConversationDescription?) {
        news.done()
        if let description, socket != nil {
            var frame = ByteBuffer()
            ConversationFrame.write(conversation, description.json, into: &frame)
            write(frame)
        }
        describeNext()
    }
}

extension ConversationDescription {
    fileprivate var json: ByteBuffer? { if case .member(let json) = self { json } else { nil } }
}
