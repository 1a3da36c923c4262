import RoostChat
import RoostModel

/// The order of a device's sends: a `SendPipeline` for each conversation that it has written to lately.
struct SendPipelines: Sendable {
    /// Above this, idle ones are dropped.
    static let maxPipelines = 1_024
    /// The limit including halted pipelines.
    static let maxHalted = 16 * maxPipelines

    var barriers = SendBarriers()
    private var pipelines: [ConversationID: SendPipeline] = [:]
    /// The run of new pipelines, above that of every dropped one.
    private var firstRun: UInt32 = 1

    func knows(_ conversation: ConversationID) -> Bool { pipelines[conversation] != nil }

    func isWelcome(in conversation: ConversationID) -> Bool { pipelines[conversation]?.isWelcome ?? false }
    mutating func noteWelcome(in conversation: ConversationID) { change(conversation) { $0.isWelcome = true } }

    /// Makes the pipeline if there is none. Changing an optional element of a dictionary would allocate twice.
    private mutating func change<Value>(_ conversation: ConversationID, _ body: (inout SendPipeline) -> Value) -> Value
    {
        body(&pipelines[conversation, default: SendPipeline(run: firstRun)])
    }

    /// Why a send must be refused, or nil if it may proceed.
    mutating func refusal(of id: MessageID?, in conversation: ConversationID, now: UInt64) -> SendHalt.Reason? {
        guard knows(conversation) else { return nil }
        let isBehind = barriers.blocks(conversation)
        return change(conversation) { $0.refusal(of: id, now: now, isBehind: isBehind) }
    }

    /// Returns false if too many other conversations have sends in flight or halted.
    mutating func makeRoom(for conversation: ConversationID, now: UInt64) -> Bool {
        guard pipelines.count >= Self.maxPipelines, !knows(conversation) else { return true }
        for (conversation, pipeline) in pipelines
        where pipeline.isForgettable(now: now, isBehind: barriers.blocks(conversation)) {
            firstRun = max(firstRun, pipeline.run + 1)
            pipelines[conversation] = nil
        }
        return pipelines.count < Self.maxPipelines
    }

    /// Halts the conversation until the send is retried. Returns false if too many are halted.
    mutating func halt(_ conversation: ConversationID, at id: MessageID?, _ reason: SendHalt.Reason, now: UInt64)
        -> Bool
    {
        guard pipelines.count < Self.maxHalted || makeRoom(for: conversation, now: now) else { return false }
        change(conversation) { $0.refused(id, reason, now: now) }
        barriers.raise(conversation)
        return true
    }

    /// The order of the next send.
    mutating func take(in conversation: ConversationID, session: SessionID) -> SendOrder {
        change(conversation) { $0.take(session: session) }
    }

    mutating func began(_ counter: UInt64, in conversation: ConversationID, call: UInt64) {
        change(conversation) { $0.began(counter: counter, call: call) }
    }

    /// Updates the send's base: earlier sends may have been answered without a log entry.
    func remade(_ command: Command) -> Command? {
        guard case .send(var send) = command, let pipeline = pipelines[send.conversation],
            pipeline.run == send.order.run
        else { return nil }
        send.order.base = pipeline.base
        return .send(send)
    }

    /// Returns the calls to abandon, if the send has to be sent again.
    mutating func answered(_ counter: UInt64, in conversation: ConversationID, retry: SendHalt.Reason?) -> [UInt64] {
        guard knows(conversation) else { return [] }
        if let retry { return change(conversation) { $0.giveUp(counter, for: retry) } }
        change(conversation) { $0.answered(counter: counter) }
        return []
    }

    /// Returns the unanswered calls, oldest first.
    mutating func abandonAll() -> [UInt64] {
        exchange(&pipelines, with: [:]).values.flatMap { $0.unanswered.map(\.call) }.sorted()
    }
}
