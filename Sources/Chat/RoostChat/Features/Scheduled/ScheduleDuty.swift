internal import RoostCore
package import RoostModel

/// A job of the partition's leader, which sends the scheduled messages that are due. Every step can be repeated, so a
/// new leader simply starts over.
package struct ScheduleDuty: Duty {
    package enum Step: Sendable {
        case account(Result<AccountRecord?, Rejection>)
        case root(Result<ThreadReply, Rejection>)
        case decided(CommandResult)
        case rested
    }

    package typealias Answer = (message: ScheduledMessage, step: Step)

    /// Identifies one sender's messages to one conversation. They are sent one after the other, which keeps their
    /// order.
    private struct Queue: Hashable {
        var sender: UserID
        var conversation: ConversationID

        init(_ message: ScheduledMessage) {
            sender = message.send.sender
            conversation = message.send.conversation
        }
    }

    /// The most queues whose sending begins in one second.
    private static let queuesPerTick: Int = 64
    private static let retryMilliseconds: Int = 1_000

    private var busy: Set<Queue> = []
    private var generator: SeededGenerator

    package init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .tick: begin(state.scheduledMessages[...], state, now: now, into: &effects)
        case .answered((let message, let step)):
            if let next = effect(after: step, for: message) { return effects.append(next) }
            busy.remove(Queue(message))
            // If the message is still there unchanged, this replica may not have applied the entry about it yet. The
            // sender's messages then wait for the next tick.
            let own = state.scheduledMessages(of: message.send.sender)
            if !own.contains(message) { begin(own, state, now: now, into: &effects) }
        }
    }

    /// Starts sending the messages that are due. It uses `now.removal`, the cautious time by which old data is removed,
    /// because a single wrong clock cannot bring that forward.
    private mutating func begin(
        _ messages: ArraySlice<ScheduledMessage>, _ state: PartitionState, now: DutyTime, into effects: inout Effects
    ) {
        guard let time = now.removal, !messages.isEmpty else { return }
        let cluster = state.limits.cluster
        let limit = busy.count + Self.queuesPerTick
        let ready = messages.filter { $0.failure == nil && ($0.dueAt <= time || $0.cluster != cluster) }
        for message in ready.sorted(by: { $0.isDue(before: $1) }) where busy.count < limit {
            guard busy.insert(Queue(message)).inserted else { continue }
            if message.cluster == cluster {
                effects.append(.ask(AccountRead(message.send.sender)) { (message, .account($0)) })
            } else {
                effects.append(settle(message, as: message.dueAt <= time ? .ended : nil, in: cluster))
            }
        }
    }

    /// Returns the next step in sending the message, or nil if this attempt is over.
    private mutating func effect(after step: Step, for message: ScheduledMessage) -> Effects.Element? {
        switch step {
        case .account(.success(let account)):
            guard account?.disabled == false else { return settle(message, as: .accountDisabled) }
            guard let root = message.send.details?.thread?.root else { return send(message, in: nil) }
            let read = ThreadRootRead(conversation: message.send.conversation, seq: root, user: message.send.sender)
            return .ask(read) { (message, .root($0)) }
        case .root(.success(let thread)): return send(message, in: thread)
        case .account(.failure): return rest(message, for: Self.retryMilliseconds)
        case .root(.failure(let rejection)), .decided(.rejected(let rejection)):
            let isPassing = [.unavailable, .outOfOrder, .rateLimited, .ended].contains(rejection)
            return isPassing ? rest(message, for: Self.retryMilliseconds) : settle(message, as: rejection)
        // The wait is capped, because slow mode may be turned off meanwhile.
        case .decided(.tooSoon(let wait)): return rest(message, for: min(Int(wait), 10 * Self.retryMilliseconds))
        case .decided, .rested: return nil
        }
    }

    private mutating func send(_ message: ScheduledMessage, in thread: ThreadReply?) -> Effects.Element {
        var send = message.send
        var details = message.send.details ?? MessageDetails()
        if let thread { details.complete(thread) }
        details.extensions[ScheduledLabel.self] = ScheduledLabel(version: message.changedAt)
        send.details = details
        send.order = SendOrder(session: SessionID(generator.next()), run: 0, counter: 1, base: 1)
        return .decide(.send(send)) { (message, .decided($0)) }
    }

    private func settle(_ message: ScheduledMessage, as failure: Rejection?, in cluster: UUID128? = nil)
        -> Effects.Element
    {
        let command = SettleScheduledCommand(
            key: message.key, version: message.changedAt, failure: failure, cluster: cluster ?? message.cluster)
        return .propose(Command(command), then: (message, .rested))
    }

    private func rest(_ message: ScheduledMessage, for milliseconds: Int) -> Effects.Element {
        .wake(afterMilliseconds: milliseconds, (message, .rested))
    }
}
