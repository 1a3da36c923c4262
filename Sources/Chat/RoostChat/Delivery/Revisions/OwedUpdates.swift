internal import DequeModule
internal import OrderedCollections
package import RoostModel

/// Tracks the updates that a session is owed. A session with `features=state` is sent a new copy of each message and
/// conversation that an event has changed. Its node requests those copies from the partition's leader.
///
/// The device's cursor (the last seq that it has acknowledged) stays before such an event until the client has
/// acknowledged the new copies. If the session ends first, the next session gets the event again, and with it the
/// copies. So no change is missed without notice.
package struct OwedUpdates: Sendable {
    private struct Owed: Sendable {
        /// The seqs of the changed messages. Each maps to its *cause*: the seq of the first event that has changed the
        /// message since a copy was last requested.
        var messages: OrderedDictionary<UInt64, UInt64> = [:]
        /// The messages whose arrival, change or removal may have changed the unread counts or the last message.
        var touches: OrderedSet<UpdateRequest.Touch> = []
        var needsConversation: Bool = false

        var isEmpty: Bool { messages.isEmpty && touches.isEmpty && !needsConversation }

        mutating func add(_ seq: UInt64, cause: UInt64) { messages[seq] = min(cause, messages[seq] ?? .max) }

        mutating func add(_ other: Owed) {
            for (seq, cause) in other.messages { add(seq, cause: cause) }
            touches.formUnion(other.touches)
            needsConversation = needsConversation || other.needsConversation
        }
    }

    /// The most messages of one conversation that may wait. Beyond that, the client is told to load the conversation
    /// again instead.
    private static let maxMessages: Int = 1_024
    /// The most touches that may wait. Beyond that, the conversation is sent without checking whether they concern the
    /// user.
    private static let maxTouches: Int = 16
    /// The cause of a change that comes without an event, and that therefore holds no cursor back.
    private static let noEvent: UInt64 = .max

    private var waiting: [ConversationID: Owed] = [:]
    private var asked: [ConversationID: Owed] = [:]
    /// The copies that the client has yet to acknowledge, each with its delivery number `n` and its cause.
    private var written: Deque<(n: UInt64, conversation: ConversationID, cause: UInt64)> = []
    /// How far the cursors would be if nothing held them back.
    private var deferred: [ConversationID: UInt64] = [:]
    /// While the frame `caught_up` is held back, this has the last event of each conversation whose copies must be
    /// written before that frame.
    private var catchingUp: [ConversationID: UInt64]?
    /// Whether some updates are waiting because the client has too many unacknowledged frames.
    private var isHeld = false

    package init() {}

    package func isWaiting(for conversation: ConversationID) -> Bool { waiting[conversation] != nil }
    package func expectsResult(for conversation: ConversationID) -> Bool { asked[conversation] != nil }

    // MARK: What is owed

    /// Records the updates that an event causes, after the session has been sent the event or has skipped it.
    /// - Parameters:
    ///   - isPassedOver: whether the session has skipped the event, because it is the device's own, or is of a kind
    ///     that the device has not asked for.
    ///   - mayBeRewritten: whether the application's server may have replaced the content that the device has sent.
    /// - Returns: whether the client must load the conversation again instead.
    package mutating func note(_ event: Message, for user: UserID, isPassedOver: Bool, mayBeRewritten: Bool) -> Bool {
        var owed = Owed()
        let seq = event.change?.target ?? event.seq
        let root = event.details?.thread?.root ?? 0
        let touch = UpdateRequest.Touch(seq: seq, root: root, isInMainLine: event.isInMainLine)
        switch event.change?.kind {
        case nil:
            let isAltered = event.details != nil || event.state != nil
            if isPassedOver, isAltered || mayBeRewritten { owed.add(seq, cause: event.seq) }
            if root > 0 {
                owed.add(root, cause: event.seq)
                owed.touches = [touch]
            } else if isAltered {
                owed.needsConversation = !Self.isPlain(event, for: user)
            }
        case .hide where event.sender != user: return false
        case .edit, .delete, .hide:
            owed.add(seq, cause: event.seq)
            if root > 0, event.change?.kind != .edit { owed.add(root, cause: event.seq) }
            owed.touches = [touch]
        case .pin, .reactions, .extended: owed.add(seq, cause: event.seq)
        case .members, .conversation: return false
        }
        return add(owed, in: event.conversation)
    }

    /// Returns whether a client can update its unread count by itself for a new message outside threads. A client adds
    /// one for somebody else's message, and resets the count to zero for the user's own.
    private static func isPlain(_ message: Message, for user: UserID) -> Bool {
        guard message.details?.call == nil, message.details?.agent == nil, message.details?.isScheduled != true,
            message.state?.isDeleted != true
        else {
            return false
        }
        guard message.sender != user else { return message.details?.movesReadMark != false }
        return Attention(to: Attention.Subject(message, for: user), of: Attention.Member(user)) == .unread
    }

    /// Records what the leader has reported as out of date without an event.
    /// - Returns: whether the client must load the conversation again.
    package mutating func note(_ outdated: Outdated, in conversation: ConversationID) -> Bool {
        guard case .message(let seq, let root) = outdated else {
            return add(Owed(needsConversation: true), in: conversation) || outdated == .messages
        }
        return note(WithheldChange(seq: Self.noEvent, target: seq, root: root), in: conversation)
    }

    /// Records a change of a message whose event the user is not sent, for example because they have left.
    /// - Returns: whether the client must load the conversation again.
    package mutating func note(_ change: WithheldChange, in conversation: ConversationID) -> Bool {
        var owed = Owed(touches: [UpdateRequest.Touch(seq: change.target, root: change.root, isInMainLine: true)])
        for seq in [change.target, change.root] where seq > 0 { owed.add(seq, cause: change.seq) }
        return add(owed, in: conversation)
    }

    private mutating func add(_ owed: Owed, in conversation: ConversationID) -> Bool {
        guard !owed.isEmpty else { return false }
        waiting[conversation, default: Owed()].add(owed)
        if waiting[conversation]?.touches.count ?? 0 > Self.maxTouches {
            waiting[conversation]?.touches = []
            waiting[conversation]?.needsConversation = true
        }
        guard waiting[conversation]?.messages.count ?? 0 > Self.maxMessages else { return false }
        waiting[conversation] = Owed(needsConversation: true)
        return true
    }

    // MARK: Requesting copies

    /// Returns the request for the next part of what is owed. The caller must call `answered` or `failed` afterwards.
    /// - Parameter room: how many more frames the client can be sent.
    package mutating func request(for conversation: ConversationID, by user: UserID, room: Int) -> UpdateRequest? {
        if room == 0 { isHeld = true }
        guard room > 0, asked[conversation] == nil, var owed = waiting.removeValue(forKey: conversation) else {
            return nil
        }
        let limit = min(room, UpdatesRead.maxMessages)
        if owed.messages.count > limit {
            waiting[conversation] = Owed(
                messages: OrderedDictionary(uniqueKeysWithValues: owed.messages.dropFirst(limit)))
            owed.messages.removeLast(owed.messages.count - limit)
        }
        asked[conversation] = owed
        return UpdateRequest(
            user: user, messages: Array(owed.messages.keys), touches: Array(owed.touches),
            needsConversation: owed.needsConversation)
    }

    /// Records that the copy of a message was written to the client as delivery number `n`. If `n` is nil, there was no
    /// room for the copy, and the message waits again.
    package mutating func wrote(_ seq: UInt64, of conversation: ConversationID, as n: UInt64?) {
        guard let cause = asked[conversation]?.messages.removeValue(forKey: seq) else { return }
        guard let n else { return waiting[conversation, default: Owed()].add(seq, cause: cause) }
        written.append((n, conversation, cause))
    }

    /// Ends the conversation's request after its whole result has been handled. Any requested messages that were not
    /// written are messages which the user cannot read.
    package mutating func answered(_ conversation: ConversationID) { asked[conversation] = nil }

    /// Ends the conversation's request without a usable result, so everything in it waits again.
    package mutating func failed(_ conversation: ConversationID) {
        if let owed = asked.removeValue(forKey: conversation) { waiting[conversation, default: Owed()].add(owed) }
    }

    // MARK: Cursors

    /// Returns how far the cursor may move towards `seq`. If the cursor is held back, `released` returns `seq` later.
    package mutating func advance(_ conversation: ConversationID, towards seq: UInt64) -> UInt64 {
        guard !(waiting.isEmpty && asked.isEmpty && written.isEmpty) else { return seq }
        let unacknowledged: UInt64 = written.reduce(.max) { $1.conversation == conversation ? min($0, $1.cause) : $0 }
        let cause = min(unacknowledged, firstUnwrittenCause(in: conversation))
        guard cause <= seq else { return seq }
        deferred[conversation] = max(seq, deferred[conversation] ?? 0)
        return cause - 1
    }

    package mutating func acknowledge(_ n: UInt64) {
        while let first = written.first, first.n <= n { written.removeFirst() }
    }

    /// Returns the cursors that were held back. The caller must pass each of them to `advance` again.
    package mutating func released() -> [(conversation: ConversationID, seq: UInt64)] {
        guard !deferred.isEmpty else { return [] }
        return exchange(&deferred, with: [:]).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    private func firstUnwrittenCause(in conversation: ConversationID) -> UInt64 {
        min(waiting[conversation]?.messages.values.min() ?? .max, asked[conversation]?.messages.values.min() ?? .max)
    }

    // MARK: Catching up

    /// Notes which copies must be written before `caught_up`. Call this once all events that waited for the session are
    /// written, because the copies that are owed at that moment belong to those events.
    package mutating func beginCatchingUp() {
        var ends: [ConversationID: UInt64] = [:]
        for (conversation, owed) in Array(waiting) + Array(asked) {
            let causes: [UInt64] = owed.messages.values.filter { $0 != Self.noEvent }
            ends[conversation] = max(ends[conversation] ?? 0, causes.max() ?? 0)
        }
        catchingUp = ends
    }

    /// Returns true once, when the copies that `beginCatchingUp` has noted are all written.
    package mutating func takeCaughtUp() -> Bool {
        guard let ends = catchingUp, ends.allSatisfy({ firstUnwrittenCause(in: $0.key) > $0.value }) else {
            return false
        }
        catchingUp = nil
        return true
    }

    /// Returns true if updates have had to wait for room since the last call.
    package mutating func takeHeld() -> Bool {
        defer { isHeld = false }
        return isHeld
    }

    /// The conversations whose updates have yet to be requested, sorted.
    package var waitingConversations: [ConversationID] { waiting.keys.sorted() }
}
