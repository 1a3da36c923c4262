internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Received messages on their way to the consumer: filters what came before in another session, and acknowledges what
/// the consumer is done with. Bounded by the server's window: nothing is acknowledged that was not taken. What is
/// edited away, deleted, cleared or expires while it waits here is not handed out.
struct Inbox: Sendable {
    enum Outcome: Equatable {
        case new
        case duplicate
        /// More than four windows wait: the message was not taken in.
        case full
    }

    /// How far a conversation was received, and how far the consumer is done. Both only rise.
    private struct Progress {
        var received: UInt64
        var consumed: UInt64
        var touched: UInt64
    }

    private struct Delivery {
        var n: UInt64
        /// Nil for a delivery to a journal, whose `seq` is then its place among all of those.
        var conversation: ConversationID?
        var seq: UInt64
    }

    private let ackDelay: UInt64
    private let ackBatch: UInt64
    private let maxConversations: Int
    private var window = 256
    private(set) var clusterID: String?
    private var messages = CircularBuffer<Message>()
    /// Taken by the consumer, who may not be done with it.
    private var handed: (conversation: ConversationID, seq: UInt64, sentAt: Int64)?
    private(set) var gone = GoneMessages()
    private var answers = AwaitedAnswers()
    private var progress: [ConversationID: Progress] = [:]
    private var clock: UInt64 = 0
    /// This session's deliveries that can't be acknowledged yet, by rising number.
    private var open = CircularBuffer<Delivery>()
    /// When each delivery was sent that the consumer of a journal has yet to store.
    private var unstored = CircularBuffer<Int64>()
    private var storedCount: UInt64 = 0
    private var acknowledgeable: UInt64 = 0
    private var acknowledged: UInt64 = 0
    private(set) var ackDue: UInt64?

    init(_ options: SessionOptions) {
        ackDelay = options.ackDelay
        ackBatch = options.ackBatch
        maxConversations = options.maxConversations
        clusterID = options.knownCluster
    }

    var count: Int { messages.count + unstored.count }
    var journaledCount: UInt64 { storedCount + UInt64(unstored.count) }
    var isDrained: Bool { count == 0 && handed == nil }
    private var limit: Int { 4 * window }
    /// Below half of the bound: there is room for another session's window.
    var mayConnect: Bool { count <= limit / 2 }
    var rememberedConversations: Int { progress.count }
    var waitingConversations: [ConversationID] { Set(messages.map(\.conversation)).sorted() }
    /// When the oldest message was sent that the consumer is not done with.
    var oldestWaiting: Int64? {
        [messages.lazy.map(\.sentAt).min(), handed?.sentAt, unstored.min()].compactMap { $0 }.min()
    }

    /// The messages of a conversation of which a content waits, ascending.
    func waitingSeqs(in conversation: ConversationID) -> [UInt64] {
        let contents = messages.filter { $0.conversation == conversation && ($0.change?.kind ?? .edit) == .edit }
        return Set(contents.map { $0.change?.target ?? $0.seq }).sorted()
    }

    /// The first streamed message of somebody else whose end the consumer still waits for.
    func openAnswer(in conversation: ConversationID, _ line: MessageLine, at time: Int64?) -> UInt64? {
        answers.open(in: conversation, at: time ?? 0)
            .filter { line.has($0) && gone.left(of: $0, at: time ?? .min)?.details?.stream == .open }.map(\.seq).min()
    }

    mutating func connected(_ welcome: WelcomeFrame) {
        window = max(1, min(welcome.window, 65_536))
        defer { answers.me = welcome.user }
        guard welcome.rewound || welcome.clusterID != clusterID else { return }
        // After a restore, known seqs may belong to other messages.
        clusterID = welcome.clusterID
        progress.removeAll()
        messages.removeAll()
        gone = GoneMessages()
        answers = AwaitedAnswers()
        handed = nil
    }

    /// Resets delivery numbers, which are per session, but remembers what was received.
    mutating func disconnected() {
        open.removeAll()
        acknowledgeable = 0
        acknowledged = 0
        ackDue = nil
    }

    mutating func received(_ n: UInt64, _ message: Message) -> Outcome {
        clock += 1
        let before = progress[message.conversation]
        let isNew = message.seq > before?.received ?? 0 || answers.awaits(message)
        guard !isNew || messages.count < limit else { return .full }
        if isNew { messages.append(message) } else { replaceOpenAnswer(with: message) }
        gone.learn(message)
        forgetSomeOfWhatIsGone()
        progress[message.conversation] = Progress(
            received: max(message.seq, before?.received ?? 0), consumed: before?.consumed ?? 0, touched: clock)
        if before == nil, progress.count > maxConversations { evict() }
        open.append(Delivery(n: n, conversation: message.conversation, seq: message.seq))
        return isNew ? .new : .duplicate
    }

    /// A backlog has a finished answer without the edit that ended it, so its repetition may be the only news of the end.
    private mutating func replaceOpenAnswer(with copy: Message) {
        guard copy.change == nil, copy.state != nil, copy.details?.stream != .open else { return }
        let place = messages.firstIndex { $0.seq == copy.seq && $0.conversation == copy.conversation }
        if let place, messages[place].details?.stream == .open { messages[place] = copy }
    }

    /// Hands out the next message. With that the consumer is done with the one before.
    /// - Parameter time: the cluster's, in microseconds.
    mutating func take(at time: Int64) -> Message? {
        if let handed { consume(handed.seq, in: handed.conversation) }
        handed = nil
        while let waiting = messages.popFirst() {
            if let message = gone.left(of: waiting, at: time).flatMap({ answers.pass($0) }) {
                handed = (waiting.conversation, waiting.seq, waiting.sentAt)
                return message
            }
            consume(waiting.seq, in: waiting.conversation)
        }
        gone.forgetEdits()
        return nil
    }

    /// In place of `received`, for a consumer that has the frames themselves. Even a repeated message is a copy that it
    /// has to store.
    mutating func journaled(_ n: UInt64, sentAt: Int64) -> Outcome {
        guard unstored.count < limit else { return .full }
        unstored.append(sentAt)
        open.append(Delivery(n: n, conversation: nil, seq: journaledCount))
        return .new
    }

    mutating func stored(upTo count: UInt64) {
        while storedCount < count, unstored.popFirst() != nil { storedCount += 1 }
    }

    private mutating func consume(_ seq: UInt64, in conversation: ConversationID) {
        guard let known = progress[conversation] else { return }
        progress[conversation]?.consumed = max(known.consumed, min(seq, known.received))
    }

    mutating func clear(_ conversation: ConversationID, to seq: UInt64) {
        gone.clear(conversation, to: seq)
        forgetSomeOfWhatIsGone()
    }

    mutating func hide(_ seqs: [UInt64], in conversation: ConversationID) {
        for seq in seqs { gone.learn(.hide, of: seq, in: conversation) }
        forgetSomeOfWhatIsGone()
    }

    /// A node does not tell a device of its own changes.
    mutating func accepted(_ send: OutgoingSend, as answer: AcceptedFrame) {
        guard send.isChange, case .change(let change)? = try? ClientFrame(parsing: send.frame, contentLimit: .max)
        else { return }
        if change.kind == .delete { gone.learn(.delete, of: change.target, in: change.conversation) }
        if case .edit(let type, let content) = change.kind, !messages.isEmpty {
            let edit = GoneMessages.Edit(
                time: answer.sentAt, seq: answer.seq, type: type, content: content, mentions: change.mentions)
            gone.learn(edit, of: change.target, in: change.conversation)
        }
        forgetSomeOfWhatIsGone()
    }

    /// Each waiting message keeps three facts at most, so this leaves room for many more.
    private mutating func forgetSomeOfWhatIsGone() {
        if gone.count > 4_096 + 3 * messages.count { gone.keep(for: messages) }
    }

    /// Sends an acknowledgement if many messages are consumed, and otherwise sets a timer.
    mutating func acknowledge(now: UInt64, into actions: inout [ConnectionMachine.Action]) {
        while let first = open.first, first.seq <= first.conversation.map(consumed) ?? storedCount {
            acknowledgeable = first.n
            open.removeFirst()
        }
        guard acknowledgeable > acknowledged else { return }
        if acknowledgeable - acknowledged >= ackBatch {
            flushAcknowledgement(into: &actions)
        } else if ackDue == nil {
            ackDue = now + ackDelay
        }
    }

    mutating func flushAcknowledgement(into actions: inout [ConnectionMachine.Action]) {
        ackDue = nil
        guard acknowledgeable > acknowledged else { return }
        acknowledged = acknowledgeable
        actions.append(.write(ClientAck(acknowledged).text))
    }

    /// A conversation not remembered has nothing waiting: it was forgotten when all of it was consumed.
    private func consumed(_ conversation: ConversationID) -> UInt64 { progress[conversation]?.consumed ?? .max }

    /// Forgets the quarter that was touched longest ago, but none that still waits for the consumer.
    private mutating func evict() {
        let idle = progress.filter { $0.value.received == $0.value.consumed }
        let oldest = idle.sorted { $0.value.touched < $1.value.touched }.prefix(max(1, maxConversations / 4))
        for (conversation, _) in oldest { progress[conversation] = nil }
    }
}
