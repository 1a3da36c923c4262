import NIOCore
import RoostChat
import RoostModel
import RoostProtocol

@testable import RoostNode

/// Plays the `Device` around a `SendQueue`. Sends and conversations are named by numbers, and a call by its send's number.
struct SendQueueDriver {
    enum Response: Equatable {
        case accepted(UInt64)
        case refused(UInt64, ErrorCode?)
    }

    struct Request {
        let command: SendCommand
        let ticket: SendQueue.Ticket
        var number: UInt64 { command.id.uuid.low }
    }

    var queue: SendQueue
    var now: UInt64 = 0
    /// What the queue has asked for, and has not been given the result of.
    var contactChecks: [ConversationID] = []
    var screenings: [Request] = []
    var proposals: [Request] = []
    /// Everything that was ever proposed, cancelled or written, in order.
    var proposed: [SendCommand] = []
    var cancelled: [UInt64] = []
    var responses: [Response] = []
    var isPaused = false
    var isDisconnected = false

    init(maxPending: Int = 256) {
        queue = SendQueue(session: SessionID(7), maxPending: maxPending, confirmsEveryMessage: true)
    }

    static func conversation(_ number: Int) -> ConversationID { ConversationID(UUID128(high: 1, low: UInt64(number))) }

    mutating func send(
        _ number: UInt64, to conversation: Int = 0, toUser: Bool = false, screened: Bool = false, isEdit: Bool = false,
        bytes: Int = 1, delay: UInt32? = nil
    ) {
        let id = MessageID(UUID128(high: 2, low: number))
        let sender = UserID(UUID128(high: 3, low: 1))
        let command = SendCommand(
            conversation: Self.conversation(conversation), peer: toUser ? UserID(UUID128(high: 3, low: 2)) : nil,
            sender: sender, device: DeviceID(validated: "phone"), id: id, type: "text",
            content: ByteBuffer(repeating: 49, count: bytes), order: .none,
            change: isEdit ? MessageChange(target: 1, author: sender, kind: .edit) : nil)
        let submission = Submission(command: command, clientID: id, needsScreening: screened)
        if isEdit {
            queue.submit(change: submission) { delay }
        } else {
            queue.submit(message: submission, now: now) { delay }
        }
        perform()
    }

    mutating func checkContact(_ reception: Reception, at index: Int = 0) {
        queue.contactChecked(in: contactChecks.remove(at: index), reception, now: now)
        perform()
    }

    /// Without a verdict, the send is accepted as it is.
    mutating func screen(_ number: UInt64, _ verdict: Screening.Verdict? = nil) {
        guard let index = screenings.firstIndex(where: { $0.number == number }) else { return }
        let request = screenings.remove(at: index)
        queue.screened(request.ticket, verdict ?? .accept(request.command), now: now)
        perform()
    }

    /// Without a rejection, the send is committed.
    mutating func decide(_ number: UInt64, _ rejection: Rejection? = nil) {
        guard let index = proposals.firstIndex(where: { $0.number == number }) else { return }
        let request = proposals.remove(at: index)
        let sent = CommandResult.sent(conversation: request.command.conversation, seq: number, sentAt: 1)
        queue.decided(request.ticket, rejection.map(CommandResult.rejected) ?? sent, now: now)
        perform()
    }

    private mutating func perform() {
        while let action = queue.nextAction() {
            switch action {
            case .checkContact(_, let conversation): contactChecks.append(conversation)
            case .screen(let command, let ticket): screenings.append(Request(command: command, ticket: ticket))
            case .propose(let command, let ticket):
                proposals.append(Request(command: command, ticket: ticket))
                proposed.append(command)
                queue.noteCall(command.id.uuid.low, of: ticket)
            case .cancel(let calls): cancelled += calls
            case .accept(let frame, _): responses.append(.accepted(frame.id.uuid.low))
            case .refuse(let error): responses.append(.refused(error.id?.uuid.low ?? 0, error.code))
            case .setPaused(let paused): isPaused = paused
            case .disconnect: isDisconnected = true
            case .countUnavailable: break
            }
        }
    }
}
