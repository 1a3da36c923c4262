import NIOCore
import RoostChat
import RoostModel

/// A message, or a change of a message such as an edit, as a client has sent it. Both are called a *send*.
struct Submission: Sendable {
    var command: SendCommand
    /// The id that the client gave the send. If it is nil, the command has an id that the node has generated.
    var clientID: MessageID?
    /// Whether the send needs *screening* before it is proposed to the log. In screening, the node's features complete
    /// or refuse it, for example by checking its attachments.
    var needsScreening: Bool
    let isChange: Bool

    init(command: SendCommand, clientID: MessageID?, needsScreening: Bool) {
        self.command = command
        self.clientID = clientID
        self.needsScreening = needsScreening
        isChange = command.change != nil
    }

    /// How much the send counts against the limit `max_pending_sends`. A large send counts as several.
    var weight: Int { 1 + command.content.readableBytes / 4_096 }

    /// Returns a copy with its own storage, which can wait without keeping the socket's whole buffer in memory.
    func detached() -> Submission {
        var copy = self
        copy.command.content = ByteBuffer(buffer: command.content)
        return copy
    }
}

/// A message or change whose client has not had a response yet.
struct PendingSend: Sendable {
    /// Identifies a send in one stage of its processing, so that a late result for an abandoned send matches nothing.
    typealias Ticket = UInt64

    /// A send goes through these states from top to bottom, and skips those that it does not need.
    enum State: Sendable {
        /// It is not known yet whether the user may write to the recipient.
        indirect case checkingContact(Submission)
        /// The send waits, because too many sends to its conversation are being screened.
        indirect case queuedForScreening(Submission)
        /// The node's features are screening the send.
        indirect case screening(Submission)
        /// The send has its verdict or needs none, and waits for the sends before it.
        indirect case screened(Submission, Screening.Verdict)
        /// The message has been proposed to the leader. `counter` is its number among the session's messages to the
        /// conversation, by which the log keeps them in order.
        case proposed(counter: UInt64)
        /// The change has been proposed to the leader. A change has no counter, because changes are not kept in order.
        indirect case changeProposed(SendCommand)
    }

    let ticket: Ticket
    let conversation: ConversationID
    let id: MessageID
    let clientID: MessageID?
    let isChange: Bool
    let weight: Int
    var state: State
    /// The id of the call that carries a proposed send to the leader.
    var call: UInt64?

    var counter: UInt64? { if case .proposed(let counter) = state { counter } else { nil } }

    var isCheckingContact: Bool { if case .checkingContact = state { true } else { false } }

    /// Whether the send is in one of the three states of screening.
    var isInScreening: Bool {
        switch state {
        case .queuedForScreening, .screening, .screened: true
        case .checkingContact, .proposed, .changeProposed: false
        }
    }
}

/// A session's pending sends, in the order in which they entered their current stage, and the sum of their weights.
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
