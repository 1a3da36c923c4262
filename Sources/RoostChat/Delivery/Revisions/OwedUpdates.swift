internal import DequeModule
internal import OrderedCollections
package import RoostModel

/// The copies that a session with `features=state` is owed, because events have changed them.
///
/// The device's cursor stays before such an event until the client has acknowledged the new copies. If the session ends
/// first, the next one gets the event again, and with it the copies. So no change is missed without notice.
package struct OwedUpdates: Sendable {
    private struct Owed: Sendable {
        /// The messages, each with the first event that has changed it since it was last asked for.
        var messages: OrderedDictionary<UInt64, UInt64> = [:]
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

    /// If more messages of a conversation wait, the client is told to load it again instead.
    private static let maxMessages: Int = 1_024
    /// With more touches, the conversation is sent whether they concern the user or not.
    private static let maxTouches: Int = 16
    /// The cause of a change that no event tells, and that therefore holds no cursor back.
    private static let noEvent: UInt64 = .max

    private var waiting: [ConversationID: Owed] = [:]
    private var asked: [ConversationID: Owed] = [:]
    /// The frames that the client has yet to acknowledge, each with its first cause.
    private var written: Deque<(n: UInt64, conversation: ConversationID, cause: UInt64)> = []
    /// How far the cursors would be if nothing held them back.
    private var deferred: [ConversationID: UInt64] = [:]
    /// While `caught_up` waits: the last event of each conversation whose copies it waits for.
    private var catchingUp: [ConversationID: UInt64]?
    /// Some updates wait for room in the window.
    private var isHeld = false

    package init() {}

    package func isWaiting(for conversation: ConversationID) -> Bool { waiting[conversation] != nil }
    package func expectsResult(for conversation: ConversationID) -> Bool { asked[conversation] != nil }

    // MARK: What is owed

    /// The session has been sent this event, or has passed over it. Returns whether the client must load the
    /// conversation again instead.
    /// - Parameters:
    ///   - isPassedOver: the event is the device's own, or is of a kind that it has not asked for.
    ///   - mayBeRewritten: the application's server may have replaced what the device has sent.
    package mutating func note(_ event: Message, for user: UserID, isPassedOver: Bool, mayBeRewritten: Bool) -> Bool {
        var owed = Owed()
        let seq: UInt64 = event.change?.target ?? event.seq
        let root: UInt64 = event.details?.thread?.root ?? 0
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

    /// Whether a client's own counting is right for a new message of the main line: one more for that of somebody else,
    /// and none left after the user's own.
    private static func isPlain(_ message: Message, for user: UserID) -> Bool {
        guard message.details?.call == nil, message.details?.agent == nil, message.details?.isScheduled != true,
            message.state?.isDeleted != true
        else {
            return false
        }
        guard message.sender != user else { return message.details?.movesReadMark != false }
        return Attention(to: Attention.Subject(message, for: user), of: Attention.Member(user)) == .unread
    }

    /// Returns whether the client must load the conversation again.
    package mutating func note(_ outdated: Outdated, in conversation: ConversationID) -> Bool {
        guard case .message(let seq, let root) = outdated else {
            return add(Owed(needsConversation: true), in: conversation) || outdated == .messages
        }
        return note(WithheldChange(seq: Self.noEvent, target: seq, root: root), in: conversation)
    }

    /// Returns whether the client must load the conversation again.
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

    // MARK: Asking

    /// Takes the next part of what is owed. `answered` or `failed` must follow.
    /// - Parameter room: how many more frames the client can be sent.
    package mutating func request(for conversation: ConversationID, by user: UserID, room: Int) -> UpdateRequest? {
        if room == 0 { isHeld = true }
        guard room > 0, asked[conversation] == nil, var owed = waiting.removeValue(forKey: conversation) else {
            return nil
        }
        let limit: Int = min(room, UpdatesRead.maxMessages)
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

    /// The copy of this message is written as delivery `n`, or with nil has found no room.
    package mutating func wrote(_ seq: UInt64, of conversation: ConversationID, as n: UInt64?) {
        guard let cause = asked[conversation]?.messages.removeValue(forKey: seq) else { return }
        guard let n else { return waiting[conversation, default: Owed()].add(seq, cause: cause) }
        written.append((n, conversation, cause))
    }

    /// All of the request is answered. Messages that were not written are some that the user cannot read.
    package mutating func answered(_ conversation: ConversationID) { asked[conversation] = nil }

    /// The request has no answer that can be used, so all of it waits again.
    package mutating func failed(_ conversation: ConversationID) {
        if let owed = asked.removeValue(forKey: conversation) { waiting[conversation, default: Owed()].add(owed) }
    }

    // MARK: Cursors

    /// How far the cursor may go towards `seq`. `released` gives the rest later.
    package mutating func advance(_ conversation: ConversationID, towards seq: UInt64) -> UInt64 {
        guard !(waiting.isEmpty && asked.isEmpty && written.isEmpty) else { return seq }
        let unacknowledged: UInt64 = written.reduce(.max) { $1.conversation == conversation ? min($0, $1.cause) : $0 }
        let cause: UInt64 = min(unacknowledged, firstUnwrittenCause(in: conversation))
        guard cause <= seq else { return seq }
        deferred[conversation] = max(seq, deferred[conversation] ?? 0)
        return cause - 1
    }

    package mutating func acknowledge(_ n: UInt64) {
        while let first = written.first, first.n <= n { written.removeFirst() }
    }

    /// The cursors that were held back. The caller must pass each to `advance` again.
    package mutating func released() -> [(conversation: ConversationID, seq: UInt64)] {
        guard !deferred.isEmpty else { return [] }
        return exchange(&deferred, with: [:]).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    private func firstUnwrittenCause(in conversation: ConversationID) -> UInt64 {
        min(waiting[conversation]?.messages.values.min() ?? .max, asked[conversation]?.messages.values.min() ?? .max)
    }

    // MARK: Catching up

    /// All events that waited for the session are written. The copies that are owed now belong to them.
    package mutating func beginCatchingUp() {
        var ends: [ConversationID: UInt64] = [:]
        for (conversation, owed) in Array(waiting) + Array(asked) {
            let causes: [UInt64] = owed.messages.values.filter { $0 != Self.noEvent }
            ends[conversation] = max(ends[conversation] ?? 0, causes.max() ?? 0)
        }
        catchingUp = ends
    }

    /// Returns true once, when those copies are written.
    package mutating func takeCaughtUp() -> Bool {
        guard let ends = catchingUp, ends.allSatisfy({ firstUnwrittenCause(in: $0.key) > $0.value }) else {
            return false
        }
        catchingUp = nil
        return true
    }

    /// The conversations that wait, sorted.
    /// Returns true if updates have had to wait for room since the last call.
    package mutating func takeHeld() -> Bool {
        defer { isHeld = false }
        return isHeld
    }

    package var waitingConversations: [ConversationID] { waiting.keys.sorted() }
}
