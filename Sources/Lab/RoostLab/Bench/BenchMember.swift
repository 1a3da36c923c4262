internal import NIOCore
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// A user's habits, as one of their devices has them: it edits and deletes what it has sent, reacts to what others send, and
/// says how far it has read. No I/O: frames come out.
struct BenchMember {
    private static let emoji = ["👍", "❤️", "🎉"]

    private let user: Int
    private let settings: BenchSettings
    private(set) var changes = BenchChanges()
    /// How far the user has read.
    private(set) var marks: [ConversationID: UInt64] = [:]
    /// Conversations whose read mark has not been sent yet.
    private var untold: Set<ConversationID> = []

    init(user: Int, settings: BenchSettings) {
        self.user = user
        self.settings = settings
    }

    private var habits: BenchHabits { settings.habits }

    /// Another user's message, for the first time.
    mutating func received(_ message: Message, _ counter: UInt64) {
        if habits.reads > 0, counter % habits.reads == 0, message.seq > marks[message.conversation] ?? 0 {
            marks[message.conversation] = message.seq
            untold.insert(message.conversation)
        }
        guard habits.reacts > 0, counter % habits.reacts == 0, message.state?.isDeleted != true else { return }
        let place = BenchChanges.Place(conversation: message.conversation, seq: message.seq)
        changes.ask(.react([Self.emoji[user % Self.emoji.count]]), of: place)
    }

    mutating func sent(_ text: BenchContent, as answer: AcceptedFrame) {
        guard habits.edits > 0, text.counter % habits.edits == 0 else { return }
        changes.ask(edit(text, version: 1), of: .init(conversation: answer.conversation, seq: answer.seq))
    }

    /// Each version is a byte longer than the one before.
    private func edit(_ text: BenchContent, version: Int) -> ClientChange.Kind {
        var content = ByteBuffer()
        text.write(size: settings.size + version, into: &content)
        return .edit(type: "text", content: content)
    }

    /// False if the answer is to something else.
    mutating func accepted(_ id: MessageID) -> Bool {
        guard let change = changes.accepted(id) else { return false }
        guard habits.edits > 0 else { return true }
        let place = BenchChanges.Place(conversation: change.conversation, seq: change.target)
        switch (change.kind, change.target % 3) {
        case (.edit(_, let content), 1) where content.readableBytes == settings.size + 1:
            if let text = BenchContent(content) { changes.ask(edit(text, version: 2), of: place) }
        case (.edit, 2): changes.ask(.delete, of: place)
        case (.react(let emoji), 1) where emoji.count == 1: changes.ask(.react([]), of: place)
        case (.react(let emoji), 2) where emoji.count == 1: changes.ask(.react(Self.emoji), of: place)
        default: break
        }
        return true
    }

    /// Nil for an unrelated error. Otherwise whether the refusal is legitimate, as when reacting to a deleted message.
    mutating func refused(_ error: ServerError, now: UInt64) -> Bool? {
        guard let change = changes.refused(error, now: now) else { return nil }
        if case .react = change.kind { return error.retryable || error.code == .unknownMessage }
        return error.retryable
    }

    mutating func disconnected() {
        changes.disconnected()
        readAgain()
    }

    /// Marks have no answer, and may get lost.
    mutating func readAgain() { untold = Set(marks.keys) }

    /// What is to be written now.
    mutating func next(now: UInt64, into frames: inout [ByteBuffer]) {
        for conversation in untold {
            frames.append(ClientRead(conversation, seq: marks[conversation] ?? 0).text)
        }
        untold.removeAll(keepingCapacity: true)
        changes.next(now: now, into: &frames)
    }
}
