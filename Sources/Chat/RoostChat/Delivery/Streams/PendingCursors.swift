import OrderedCollections
package import RoostModel

/// Identifies a cursor, which is the last seq that one device has acknowledged in one conversation.
package struct CursorKey: Hashable, Sendable {
    package var user: UserID
    package var device: DeviceID
    package var conversation: ConversationID

    package init(user: UserID, device: DeviceID, conversation: ConversationID) {
        self.user = user
        self.device = device
        self.conversation = conversation
    }

    /// Makes `Dictionary` and `Set` use the cheap `TableHash` of each part, instead of `Hasher`.
    package func _rawHashValue(seed: Int) -> Int {
        conversation._rawHashValue(seed: user._rawHashValue(seed: device._rawHashValue(seed: seed)))
    }

    package func advanced(to seq: UInt64) -> CursorAdvance {
        CursorAdvance(user: user, device: device, conversation: conversation, seq: seq)
    }
}

/// The acknowledgements and read marks that a leader has gathered, to commit them together. They stay here until they
/// are applied, so that sessions which open in the meantime see them too.
package struct PendingCursors: Sendable {
    /// Loads a conversation into the cache, and charges the user's rate limit for that. Returns false if the user has
    /// caused too much loading lately.
    package typealias Load = (ConversationID, UserID) -> Bool

    /// The most cursors and read marks that may wait. Further ones are dropped.
    private static let maxCursors = 100_000
    /// The most cursors in one log entry, or in one frame.
    private static let cursorsTogether = 2_000

    private var cursors: OrderedDictionary<CursorKey, UInt64> = [:]
    /// How many of each user's `cursors` wait until the user may load their conversations.
    private var deferred: [UserID: Int] = [:]
    private var isCommitScheduled = false
    /// The number of proposed log entries that have no result yet. No more are proposed until all have one.
    private var entries = 0
    /// Whether a sync to disk has already been forced for the entries in progress.
    private var isHurried: Bool = false

    package init() {}

    package subscript(user: UserID, device: DeviceID, conversation: ConversationID) -> UInt64? {
        cursors.isEmpty ? nil : cursors[CursorKey(user: user, device: device, conversation: conversation)]
    }

    package mutating func note(_ advances: [CursorAdvance], _ state: PartitionState, load: Load) {
        for advance in advances {
            let key = CursorKey(user: advance.user, device: advance.device, conversation: advance.conversation)
            guard cursors[key] ?? 0 < advance.seq else { continue }
            // At the limit, the cursor is dropped. The device then gets those messages again in its next session.
            guard cursors.count < Self.maxCursors || cursors[key] != nil else { continue }
            if load(advance.conversation, advance.user) {
                guard state.cursor(advance.user, advance.device, advance.conversation) ?? 0 < advance.seq
                else { continue }
            } else if cursors[key] == nil {
                guard mayDefer(for: advance.user, partitions: state.limits.partitions) else { continue }
                deferred[advance.user, default: 0] += 1
            }
            cursors[key] = advance.seq
        }
    }

    /// Returns whether another cursor of the user may wait for its conversation to be loaded. Nothing is known yet
    /// about such a cursor, not even that its conversation exists. So each user gets only a share of the room, and half
    /// of the room is reserved for cursors that need not wait.
    private func mayDefer(for user: UserID, partitions: Int) -> Bool {
        let share = max(256, 65_536 / partitions)
        return deferred[user] ?? 0 < min(share, Self.maxCursors / 2 - cursors.count)
    }

    /// Returns a subscriber's cursor for a delivery, including acknowledgements that are not committed yet.
    /// - Parameter committed: the committed cursors of the item's conversation.
    mutating func cursor(
        of user: UserID, _ subscriber: SubscriptionTable.Subscriber, _ item: CommittedMessage, committed: CursorTable,
        _ state: PartitionState
    ) -> UInt64 {
        let device = subscriber.device
        let conversation = item.message.conversation
        let waiting = self[user, device, conversation]
        if let seq = committed.seq(user: user, device: device) { return max(seq, waiting ?? 0) }
        if let waiting { return waiting }
        // This is the device's first message in the conversation. Its starting point is queued for a commit now, while
        // it can still be worked out without the database.
        let isFirst = item.previousSentAt < subscriber.startAt
        var start = isFirst ? item.message.seq - 1 : 0
        if let range = state.readableRanges(user, conversation).first { start = max(start, range.after) }
        if start > 0, cursors.count < Self.maxCursors {
            cursors[CursorKey(user: user, device: device, conversation: conversation)] = start
        }
        return start
    }

    /// Drops the pending cursors of removed devices, so that a new device with the same name does not inherit them.
    package mutating func drop(_ devices: DroppedDevices) {
        cursors.removeAll { devices.contains($0.key.device, of: $0.key.user) }
    }

    // MARK: Committing

    /// Returns true if the caller must set a timer for the next commit. When the timer fires, it must call
    /// `commitIsDue`.
    package mutating func schedulesCommit() -> Bool {
        guard !cursors.isEmpty, !isCommitScheduled, entries == 0 else { return false }
        isCommitScheduled = true
        return true
    }

    /// Returns true if the caller should force a sync to disk, which happens once for the entries in progress. Entries
    /// with cursors otherwise wait for a later sync, and so hold up the next commit.
    package mutating func hurries() -> Bool { entries > 0 && !exchange(&isHurried, with: true) }

    package mutating func commitIsDue() { isCommitScheduled = false }

    /// Returns the cursors to propose, grouped into log entries. The caller must call `entryAnswered` when each entry
    /// has its result.
    package mutating func beginCommit(_ state: PartitionState, load: Load) -> [[CursorAdvance]] {
        var advances: [CursorAdvance] = []
        var deferred: [UserID: Int] = [:]
        // Cursors are dropped once they are applied, or if they never can be, such as those beyond the conversation's
        // last seq.
        cursors = cursors.filter { key, seq in
            guard load(key.conversation, key.user) else {
                deferred[key.user, default: 0] += 1
                return true
            }
            guard state.cursor(key.user, key.device, key.conversation) ?? 0 < seq,
                state.lastSeq(of: key.conversation) ?? 0 >= seq,
                !state.readableRanges(key.user, key.conversation).isEmpty
            else { return false }
            advances.append(key.advanced(to: seq))
            return true
        }
        self.deferred = deferred
        let parts = advances.chunks(of: Self.cursorsTogether)
        entries = entries + parts.count
        isHurried = false
        return parts
    }

    package mutating func entryAnswered() { entries -= 1 }

    /// Removes and returns all cursors, in parts that fit a frame, so that they can be handed to the next leader.
    package mutating func takeAll() -> [[CursorAdvance]] {
        deferred = [:]
        return exchange(&cursors, with: [:]).map { $0.key.advanced(to: $0.value) }.chunks(of: Self.cursorsTogether)
    }
}
