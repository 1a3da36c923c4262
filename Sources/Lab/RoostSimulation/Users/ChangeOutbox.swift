import NIOCore
import RoostModel
import RoostProtocol

/// The changes that a device asks for, sent again with their ids until they are answered, as a client would.
struct ChangeOutbox {
    private(set) var waiting: [ClientChange] = []
    private(set) var accepted: [ClientChange] = []
    /// When each was chosen, in virtual nanoseconds.
    private var chosenAt: [MessageID?: UInt64] = [:]

    mutating func add(_ change: ClientChange, at time: UInt64) {
        waiting.append(change)
        chosenAt[change.id] = time
    }

    func aged(_ change: ClientChange, now: UInt64) -> ClientChange {
        var aged: ClientChange = change
        aged.ageMilliseconds = chosenAt[change.id].map { (now - $0) / 1_000_000 }
        return aged
    }

    /// Nil if the answer is to something else.
    mutating func take(_ answer: AcceptedFrame) -> ClientChange? {
        guard let place = waiting.firstIndex(where: { $0.id == answer.id }) else { return nil }
        accepted.append(waiting.remove(at: place))
        return accepted.last
    }

    /// Nil if the error is about something else. What may be tried again stays.
    mutating func refused(_ error: ServerError) -> ClientChange? {
        guard let place = waiting.firstIndex(where: { $0.id == error.id }) else { return nil }
        return error.retryable ? waiting[place] : waiting.remove(at: place)
    }
}

extension Message {
    /// As a client shows it after a change.
    mutating func apply(_ event: Message) {
        guard let change = event.change, !isDeleted else { return }
        var state = state ?? MessageState()
        switch change.kind {
        case .edit:
            (type, content) = (event.type, event.content)
            details?.stream = event.details?.stream
            state.editedAt = event.sentAt
        case .delete, .hide:
            (type, content) = ("deleted", ByteBuffer(string: "null"))
            details = details.flatMap { MessageDetails($0.extensions.remnant) }
            state = MessageState(isDeleted: true)
        default: change.kind.apply(to: &state)
        }
        self.state = state == MessageState() ? nil : state
    }

    /// Nobody can read it any more.
    var isDeleted: Bool { state?.isDeleted ?? false }

    /// The message without what an extension adds for the log or for one reader, and with the quote that frames add.
    var asSent: Message {
        guard var details else { return self }
        details.extensions = details.extensions.asSent
        // A copy from after a press shows its winner, which `ButtonWatch` judges.
        details.buttons?.pressed = nil
        details.replyTo = details.replyTo ?? details.thread?.root
        var message: Message = self
        message.details = details.isEmpty ? nil : details
        return message
    }

    func saysTheSame(as other: Message) -> Bool {
        isDeleted == other.isDeleted && (isDeleted || type == other.type && content == other.content)
    }

    /// Two copies of a message may come from nodes of which one is behind.
    func isOlder(than other: Message) -> Bool {
        other.isDeleted ? !isDeleted : !isDeleted && state?.editedAt ?? 0 < other.state?.editedAt ?? 0
    }
}
