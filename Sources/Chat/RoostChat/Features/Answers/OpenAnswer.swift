package import RoostCore
package import RoostModel

/// Identifies a streamed answer, which is a bot's message that arrives in pieces.
package struct AnswerID: Sendable, Hashable, Comparable {
    package var conversation: ConversationID
    package var seq: UInt64
    package init(_ conversation: ConversationID, _ seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    package static func < (a: Self, b: Self) -> Bool { (a.conversation, a.seq) < (b.conversation, b.seq) }
}

/// A streamed answer that has not ended. Its row tells a new leader from which sender to expect more pieces.
package struct OpenAnswer: Sendable, Hashable {
    /// The most unfinished streamed answers in one partition. Further ones are `rate_limited`.
    fileprivate static let limit = 1_024
    /// The most unfinished streamed answers of one sender in one partition.
    fileprivate static let limitOfUser = 512

    package var id: AnswerID
    package var sender: UserID
    package init(id: AnswerID, sender: UserID) {
        self.id = id
        self.sender = sender
    }
}

extension OpenAnswer: SortedRow {
    package static let table = CheckedTable(
        48, "open_answers", key: ["partition", "conversation", "seq"], values: ["sender"])

    package var keyCells: [Cell] { [.id(id.conversation), .bits(id.seq)] }
    package var valueCells: [Cell] { [.id(sender)] }

    package init(columns row: some StoredColumns) throws {
        try self.init(id: AnswerID(ConversationID(row.uuid(1)), row.bits(2)), sender: UserID(row.uuid(3)))
    }

    package func precedes(_ other: Self) -> Bool { id < other.id }
}

extension PartitionState {
    package var openAnswers: [OpenAnswer] { resident[OpenAnswer.self].rows }

    func openAnswer(_ id: AnswerID) -> OpenAnswer? { resident[OpenAnswer.self].row(id, by: \.id) }
}

/// Keeps the `OpenAnswer` rows up to date as messages are sent, edited and deleted.
enum AnswersExtension: MessageExtension {
    static func hasRoom(for send: SendCommand, in state: PartitionState) -> Bool {
        guard send.details?.stream == .open else { return true }
        return state.openAnswers.count < OpenAnswer.limit
            && state.openAnswers.count { $0.sender == send.sender } < OpenAnswer.limitOfUser
    }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        if let ended = send.endedAnswer {
            close(ended, in: &state, into: &output)
        } else if send.change == nil, send.details?.stream == .open {
            let answer = OpenAnswer(id: AnswerID(send.conversation, row.seq), sender: send.sender)
            state.resident[OpenAnswer.self].write(answer, into: &output)
        }
    }

    static func isOwn(_ change: SendCommand) -> Bool { change.isInterruption }

    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection? {
        change.isInterruption && message.details?.stream != .open ? .unknownMessage : nil
    }

    /// The first edit of a streamed answer ends it, and a later edit makes it an ordinary message.
    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message) {
        if change.isInterruption { change.type = message.type }
        details.stream = details.stream == .open ? change.details?.stream ?? .done : nil
    }

    fileprivate static func close(_ id: AnswerID, in state: inout PartitionState, into output: inout ApplyOutput) {
        if let answer = state.openAnswer(id) { state.resident[OpenAnswer.self].delete(answer, into: &output) }
    }
}

extension SendCommand {
    /// The message that this command edits or deletes. If that message is an unfinished streamed answer, the command
    /// ends it.
    package var endedAnswer: AnswerID? {
        change.flatMap { $0.kind == .edit || $0.kind == .delete ? AnswerID(conversation, $0.target) : nil }
    }

    /// Whether this is the edit with which the leader ends a streamed answer whose sender is silent, or may not
    /// continue.
    package var isInterruption: Bool { device == .reader && change?.kind == .edit && details?.stream == .interrupted }
}

/// Removes the row of a streamed answer that no edit can end, because its message has expired or was removed.
package struct ForgetAnswerCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package init(_ conversation: ConversationID, _ seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    package static let tag = CommandTag(170, "forgetAnswer")
    package var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        AnswersExtension.close(AnswerID(conversation, seq), in: &state, into: &output)
        return .done
    }
}
