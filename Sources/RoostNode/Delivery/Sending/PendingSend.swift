import NIOCore
import RoostChat
import RoostModel

/// A message or a change of one, as a client has sent it.
struct Submission: Sendable {
    var command: SendCommand
    /// The id that the client gave it. Without one, the command has an id that the node has made up.
    var clientID: MessageID?
    /// Whether the node's features must see it before it is proposed. See `Screening`.
    var needsScreening: Bool
    let isChange: Bool

    init(command: SendCommand, clientID: MessageID?, needsScreening: Bool) {
        self.command = command
        self.clientID = clientID
        self.needsScreening = needsScreening
        isChange = command.change != nil
    }

    /// Large sends count more against `max_pending_sends`.
    var weight: Int { 1 + command.content.readableBytes / 4_096 }

    /// Returns a copy that can wait without keeping the socket's whole buffer in memory.
    func detached() -> Submission {
        var copy = self
        copy.command.content = ByteBuffer(buffer: command.content)
        return copy
    }
}

/// A message or change that has no response yet.
struct PendingSend: Sendable {
    /// Identifies a send in one stage, so that a late result for an abandoned send finds nothing.
    typealias Ticket = UInt64

    /// A send goes through these states from top to bottom, and skips those that it does not need.
    enum State: Sendable {
        /// It is not known yet whether the user may write to the recipient.
        indirect case checkingContact(Submission)
        /// Too many sends to its conversation are being screened.
        indirect case queuedForScreening(Submission)
        /// The node's features are looking at it.
        indirect case screening(Submission)
        /// It has its verdict or needs none, and waits for the sends before it.
        indirect case screened(Submission, Screening.Verdict)
        /// The leader has been sent this message, with this counter in its `SendOrder`.
        case proposed(counter: UInt64)
        /// The leader has been sent this change. A change has no place in the order.
        indirect case changeProposed(SendCommand)
    }

    let ticket: Ticket
    let conversation: ConversationID
    let id: MessageID
    let clientID: MessageID?
    let isChange: Bool
    let weight: Int
    var state: State
    /// The call to the leader that carries a proposed message.
    var call: UInt64?

    var counter: UInt64? { if case .proposed(let counter) = state { counter } else { nil } }

    var isCheckingContact: Bool { if case .checkingContact = state { true } else { false } }

    /// Whether it is in one of the three states of screening.
    var isInScreening: Bool {
        switch state {
        case .queuedForScreening, .screening, .screened: true
        case .checkingContact, .proposed, .changeProposed: false
        }
    }
}

/// A session's pending sends, in the order in which they entered their stage. It keeps the sum of their weights.
struct PendingSends: Sendable {
    private(set) var all: [PendingSend] = []
    private(set) var weight = 0
    private var lastTicket: PendingSend.Ticket = 0

    @discardableResult
    mutating func append(_ submission: Submission, as state: PendingSend.State) -> PendingSend.Ticket {
        lastTicket += 1
        // A proposed change counts as one send, whatever its size.
        let own = if case .changeProposed = state { 1 } else { submission.weight }
        all.append(
            PendingSend(
                ticket: lastTicket, conversation: submission.command.conversation, id: submission.command.id,
                clientID: submission.clientID, isChange: submission.isChange, weight: own, state: state))
        weight += own
        return lastTicket
    }

    func index(of ticket: PendingSend.Ticket) -> Int? { all.indices.first { all[$0].ticket == ticket } }

    func firstIndex(in conversation: ConversationID, where matches: (PendingSend) -> Bool) -> Int? {
        all.indices.first { all[$0].conversation == conversation && matches(all[$0]) }
    }

    mutating func setState(_ state: PendingSend.State, at index: Int) { all[index].state = state }

    mutating func setCall(_ call: UInt64, of ticket: PendingSend.Ticket) {
        if let index = all.indices.last(where: { all[$0].ticket == ticket }) { all[index].call = call }
    }

    @discardableResult
    mutating func remove(at index: Int) -> PendingSend {
        weight -= all[index].weight
        return all.remove(at: index)
    }

    /// Removes the sends that match, and returns them in their order.
    mutating func remove(where matches: (PendingSend) -> Bool) -> [PendingSend] {
        let removed = all.filter(matches)
        all.removeAll(where: matches)
        for send in removed { weight -= send.weight }
        return removed
    }
}
