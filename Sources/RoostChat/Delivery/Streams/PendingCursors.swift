import OrderedCollections
package import RoostModel

package struct CursorKey: Hashable, Sendable {
    package var user: UserID
    package var device: DeviceID
    package var conversation: ConversationID

    package init(user: UserID, device: DeviceID, conversation: ConversationID) {
        self.user = user
        self.device = device
        self.conversation = conversation
    }

    /// See `TableHash`.
    package func _rawHashValue(seed: Int) -> Int {
        conversation._rawHashValue(seed: user._rawHashValue(seed: device._rawHashValue(seed: seed)))
    }

    package func advanced(to seq: UInt64) -> CursorAdvance {
        CursorAdvance(user: user, device: device, conversation: conversation, seq: seq)
    }
}

/// The acknowledgements and read marks that a leader has gathered, to commit them together. They stay here until they
/// are applied, for sessions that open in the meantime.
package struct PendingCursors: Sendable {
    /// Loads a conversation at the user's expense. False if they have loaded too much lately.
    package typealias Load = (ConversationID, UserID) -> Bool

    private static let maxCursors = 100_000
    /// In one entry, or one frame.
    private static let cursorsTogether = 2_000

    private var cursors: OrderedDictionary<CursorKey, UInt64> = [:]
    /// How many of each user's `cursors` wait until the user may load their conversations.
    private var deferred: [UserID: Int] = [:]
    private var isCommitScheduled = false
    /// Entries in progress. No more are proposed until they are answered.
    private var entries = 0
    /// Whether a sync has been forced for those entries.
    private var isHurried: Bool = false

    package init() {}

    package subscript(user: UserID, device: DeviceID, conversation: ConversationID) -> UInt64? {
        cursors.isEmpty ? nil : cursors[CursorKey(user: user, device: device, conversation: conversation)]
    }

    package mutating func note(_ advances: [CursorAdvance], _ state: PartitionState, load: Load) {
        for advance in advances {
            let key = CursorKey(user: advance.user, device: advance.device, conversation: advance.conversation)
            guard cursors[key] ?? 0 < advance.seq else { continue }
            // At a limit, drop it. The device gets those messages again in its next session.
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

    /// Nothing is known yet about a deferred cursor, not even that its conversation exists. So each user has a share,
    /// and half of the room is kept for cursors that need not wait.
    private func mayDefer(for user: UserID, partitions: Int) -> Bool {
        let share = max(256, 65_536 / partitions)
        return deferred[user] ?? 0 < min(share, Self.maxCursors / 2 - cursors.count)
    }

    /// A subscriber's cursor for a delivery, including acknowledgements that are not committed yet.
    /// - Parameter committed: the cursors of the item's conversation.
    mutating func cursor(
        of user: UserID, _ subscriber: SubscriptionTable.Subscriber, _ item: CommittedMessage, committed: CursorTable,
        _ state: PartitionState
    ) -> UInt64 {
        let device = subscriber.device
        let conversation = item.message.conversation
        let waiting = self[user, device, conversation]
        if let seq: UInt64 = committed.seq(user: user, device: device) { return max(seq, waiting ?? 0) }
        if let waiting { return waiting }
        // The device's first message here. Commit its starting point now, while memory can still tell it.
        let isFirst = item.previousSentAt < subscriber.startAt
        var start = isFirst ? item.message.seq - 1 : 0
        if let range = state.readableRanges(user, conversation).first { start = max(start, range.after) }
        if start > 0, cursors.count < Self.maxCursors {
            cursors[CursorKey(user: user, device: device, conversation: conversation)] = start
        }
        return start
    }

    /// A new device with the same name must not inherit a pending acknowledgement.
    package mutating func drop(_ devices: DroppedDevices) {
        cursors.removeAll { devices.contains($0.key.device, of: $0.key.user) }
    }

    // MARK: Committing

    /// True if a timer is to be set. When it rings, `commitIsDue` must follow.
    package mutating func schedulesCommit() -> Bool {
        guard !cursors.isEmpty, !isCommitScheduled, entries == 0 else { return false }
        isCommitScheduled = true
        return true
    }

    /// Returns true, once, if entries in progress wait for a lazy sync and so hold up the next commit.
    package mutating func hurries() -> Bool { entries > 0 && !exchange(&isHurried, with: true) }

    package mutating func commitIsDue() { isCommitScheduled = false }

    /// The cursors of the entries to propose. `entryAnswered` must follow for each.
    package mutating func beginCommit(_ state: PartitionState, load: Load) -> [[CursorAdvance]] {
        var advances: [CursorAdvance] = []
        var deferred: [UserID: Int] = [:]
        // Drop those that are applied, or never can be, such as cursors beyond the head.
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

    /// For the next leader, in parts that fit a frame.
    package mutating func takeAll() -> [[CursorAdvance]] {
        deferred = [:]
        return exchange(&cursors, with: [:]).map { $0.key.advanced(to: $0.value) }.chunks(of: Self.cursorsTogether)
    }
}
