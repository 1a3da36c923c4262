internal import RoostModel
internal import RoostProtocol

/// One conversation in memory.
package struct ConversationState: Sendable, Cacheable {
    let id: ConversationID
    let type: ConversationType
    var name: String?
    var avatar: String?
    /// A view has none.
    var description: String?
    var ttl: UInt32
    let createdAt: Int64
    let creator: UserID
    let parametersHash: UInt64
    var lastSeq: UInt64
    var lastSentAt: Int64
    /// Counts messages, not changes.
    var lastNumber: UInt64
    var lastMessageAt: Int64
    var retention: ConversationRetention
    var members = MemberTable()
    var cursors = CursorTable()
    var deviceRows = DeviceRows()
    var access = ConversationAccess()
    /// The seq of the last reply in any thread, or 0. No entry's outcome depends on it.
    package var lastReplySeq: UInt64 = 0
    @OutOfLine var summary: ConversationSummary?

    package init(_ row: ConversationRow) {
        id = row.id
        type = row.type
        name = row.name
        avatar = row.avatar
        ttl = row.ttl
        createdAt = row.createdAt
        creator = row.creator
        parametersHash = row.parametersHash
        lastSeq = row.lastSeq
        lastSentAt = row.lastSentAt
        lastNumber = row.lastNumber
        lastMessageAt = row.lastMessageAt
        retention = row.retention
    }

    package mutating func restore(_ member: MemberRow) { members.restore(member) }

    package mutating func restore(_ cursor: CursorAdvance) {
        _ = cursors.advance(user: cursor.user, device: cursor.device, to: cursor.seq)
    }

    package mutating func restore(_ row: any DeviceRow) { deviceRows.set(row) }

    /// Former members count too.
    func hasMember(among devices: DroppedDevices) -> Bool {
        members.everCount < devices.count
            ? members.everyone.contains { devices[$0] != nil } : devices.keys.contains(where: members.isCurrentOrFormer)
    }

    /// Removes their `DeviceRow`s too.
    mutating func dropCursors(of devices: DroppedDevices) {
        guard hasMember(among: devices) else { return }
        for user in devices.keys {
            for device in cursors.slots(of: user).map(\.device) where devices.contains(device, of: user) {
                _ = cursors.remove(user: user, device: device)
            }
            deviceRows.remove(of: user) { devices.contains($0, of: user) }
        }
    }

    /// Without `DeviceRow`s, and without the other members and their cursors.
    func view(for user: UserID) -> ConversationState {
        var view = ConversationState(row)
        view.access.rules = access.rules
        view.lastReplySeq = lastReplySeq
        if let member = members.row(of: user) { view.restore(member) }
        for slot in cursors.slots(of: user) { _ = view.cursors.advance(user: user, device: slot.device, to: slot.seq) }
        return view
    }

    /// In the tables, at least.
    var rowCount: Int { members.everCount + cursors.slots.count + deviceRows.userCount + access.rowCount }

    var heapBytes: Int {
        let texts = (name?.heapBytes ?? 0) + (avatar?.heapBytes ?? 0) + (description?.heapBytes ?? 0)
        return texts + members.heapBytes + cursors.slots.count * 80 + deviceRows.heapBytes + access.heapBytes
            + (summary?.heapBytes ?? 0)
    }

    var row: ConversationRow {
        ConversationRow(
            id: id, type: type, name: name, avatar: avatar, ttl: ttl, createdAt: createdAt, creator: creator,
            parametersHash: parametersHash, lastSeq: lastSeq, lastSentAt: lastSentAt, lastNumber: lastNumber,
            lastMessageAt: lastMessageAt, retention: retention)
    }

    /// A direct or self conversation: its id is derived from its members, who never change.
    package var isDirect: Bool { type == .direct || type == .self }

    /// When the last message was sent, or it was made.
    var activeAt: Int64 { max(createdAt, lastMessageAt) }

    var place: ConversationPlace { ConversationPlace(activeAt: activeAt, conversation: id) }

    /// Whether it is in the user's list, or in the list of those that they have pinned or have not.
    func isListed(for user: UserID, isPinned: Bool?) -> Bool {
        members.isCurrent(user) && !isHidden(from: user)
            && (isPinned == nil || isPinned == members.settings(of: user).isPinned)
    }

    /// Members that a snapshot shows: the rest comes in pages.
    static let membersShown = 100

    /// With the first members, and `viewer` among them.
    func snapshot(for viewer: UserID?) -> ConversationSnapshot {
        var shown = members.page(after: nil, limit: Self.membersShown)
        if let viewer, let last = shown.last, last < viewer, members.isCurrent(viewer) {
            shown[shown.count - 1] = viewer
        }
        return snapshot(shown, for: viewer)
    }

    func snapshot(_ shown: [UserID], for viewer: UserID?) -> ConversationSnapshot {
        var snapshot = snapshot(shown)
        if let viewer { snapshot.settings = members.settings(of: viewer) }
        snapshot.access = viewersAccess(viewer)
        return snapshot
    }

    /// Nil while it has its default.
    func viewersAccess(_ viewer: UserID?) -> ViewersAccess? {
        let own = ViewersAccess(rules: access.rules, silencedUntil: viewer.flatMap { access[$0].silencedUntil })
        return own == ViewersAccess() ? nil : own
    }

    func snapshot(_ shown: [UserID]) -> ConversationSnapshot {
        ConversationSnapshot(
            id: id, type: type, name: name, avatar: avatar, description: description, ttl: ttl, createdAt: createdAt,
            lastSeq: lastSeq, memberCount: UInt32(clamping: members.count), members: shown.map(member))
    }

    func member(_ user: UserID) -> MemberSnapshot {
        let role = members.role(of: user)
        let mark = shownMark(of: user)
        return MemberSnapshot(
            user: user, role: role ?? .member, current: role != nil, delivered: mark.delivered, read: mark.read)
    }

    func mark(of user: UserID) -> MemberMark {
        var mark: MemberMark = MemberMark(user: user, delivered: 0, read: 0)
        for slot in cursors.slots(of: user) {
            mark.delivered = max(mark.delivered, slot.seq)
            if slot.device == .reader { mark.read = slot.seq }
        }
        return mark
    }

    /// The marks as receipts. They stand still while the user blocks the other member, whose messages they do not get.
    func shownMark(of user: UserID) -> MemberMark {
        let (mark, end): (MemberMark, UInt64) = (mark(of: user), members.settings(of: user).hiddenAbove ?? .max)
        return MemberMark(user: user, delivered: min(mark.delivered, end), read: min(mark.read, end))
    }

    /// The most runs of missed seqs that are told about one member. Older ones follow the member's marks.
    private static let maxMissed: Int = 32

    /// The latest runs of seqs that were not sent to the user, because they were no member or had blocked the sender.
    func missed(by user: UserID) -> [MissedSeqs] {
        let ranges: [SeqRange] = members.ranges(of: user)
        guard ranges.contains(where: { $0.after > 0 }) else { return [] }
        // The end of a block stays secret until the marks have passed into it.
        let end: UInt64 = isDirect ? shownMark(of: user).delivered : .max
        return zip([0] + ranges.compactMap(\.through), ranges).filter { $0 < $1.after && $0 < end }
            .suffix(Self.maxMissed).map { MissedSeqs(from: $0 + 1, to: $1.after) }
    }

    /// What the user may read above `after`, ascending, every range closed at the head. Nothing below the floor.
    func readable(by user: UserID, after seq: UInt64) -> [SeqRange] {
        members.visible(to: user).compactMap { range in
            let after = max(range.after, seq, retention.floor)
            let through = min(range.through ?? lastSeq, lastSeq)
            return after < through ? SeqRange(after: after, through: through) : nil
        }
    }

    /// Whether the user can read what was sent while they were not a member. It is never delivered to them.
    func showsHistory(to user: UserID) -> Bool { access.rules.history == .all && members.isCurrent(user) }

    /// Like `readable`, with that history.
    func history(for user: UserID, after seq: UInt64) -> [SeqRange] {
        guard showsHistory(to: user) else { return readable(by: user, after: seq) }
        let after = max(seq, retention.floor, members.settings(of: user).clearedTo)
        return after < lastSeq ? [SeqRange(after: after, through: lastSeq)] : []
    }

    func canRead(_ user: UserID, _ seq: UInt64) -> Bool {
        guard showsHistory(to: user) else { return members.canRead(user, seq) }
        return seq > members.settings(of: user).clearedTo && !members.hasHidden(user, seq)
    }

    /// True if the conversation holds nothing but messages from somebody whom the user has blocked.
    func isHidden(from user: UserID) -> Bool {
        members.settings(of: user).hiddenAbove != nil && lastReadable(by: user) == nil
    }

    /// The last seq that the user may read, including removed messages.
    func lastReadable(by user: UserID) -> UInt64? {
        for range in members.visible(to: user).reversed() {
            let through = min(range.through ?? lastSeq, lastSeq)
            if through > range.after { return through }
        }
        return nil
    }

    /// The first and the last above `seq` that the user could read before they were removed.
    func lost(by user: UserID, after seq: UInt64) -> ClosedRange<UInt64>? {
        guard seq < retention.floor else { return nil }
        var lost: ClosedRange<UInt64>?
        for range in members.visible(to: user) {
            let first = max(range.after, seq) + 1
            let last = min(range.through ?? .max, retention.floor)
            if first <= last { lost = (lost?.lowerBound ?? first)...last }
        }
        return lost
    }

    /// The first above `seq` that the user may read.
    func nextReadable(by user: UserID, after seq: UInt64) -> UInt64? {
        for range in members.visible(to: user) {
            let next = max(range.after, seq) + 1
            if next <= min(range.through ?? lastSeq, lastSeq) { return next }
        }
        return nil
    }
}
