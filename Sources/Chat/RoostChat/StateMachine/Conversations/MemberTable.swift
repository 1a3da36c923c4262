internal import RoostModel
internal import RoostProtocol

/// The current and former members of a conversation. Past memberships are kept separately: most messages do not need
/// them, and most conversations have none.
struct MemberTable: Sendable {
    private struct Standing {
        var user: UserID
        /// This membership can read seqs above this one.
        var after: UInt64
        var role: MemberRole
        var hasWritten = false

        func inherits(before other: Standing) -> Bool {
            (other.role.rawValue, after, user) < (role.rawValue, other.after, other.user)
        }
    }

    /// Memberships that ended, of a former member or of one who came back.
    private struct Past {
        var user: UserID
        /// Ascending, closed, neither empty nor touching each other; but a former member who could never read anything
        /// has one empty range.
        var ranges: [SeqRange]
    }

    /// Current members, sorted by user.
    private var standings = SortedList<Standing>()
    /// Sorted by user.
    private var past = SortedList<Past>()
    /// No former member may read anything above this seq.
    private var pastEnd: UInt64 = 0
    private(set) var formerCount = 0
    /// Only for members who have changed a setting.
    private var settings: [UserID: MemberSettings] = [:]

    /// Current members, sorted. Nothing is copied.
    var users: some Collection<UserID> { standings.lazy.map { $0.user } }
    /// The owner and the admins.
    var managers: [UserID] { standings.compactMap { $0.role == .member ? nil : $0.user } }
    var count: Int { standings.count }
    var everCount: Int { count + formerCount }
    var isLarge: Bool { count > StateLimits.largeConversation }
    var isHuge: Bool { count > StateLimits.hugeConversation }

    var hasOwner: Bool { standings.contains { $0.role == .owner } }

    var heapBytes: Int {
        let former = past.reduce(0) { $0 + 80 + $1.ranges.count * 24 }
        return settings.values.reduce(96 + count * 48 + former) { $0 + 160 + $1.hidden.count * 8 }
    }

    func isCurrent(_ user: UserID) -> Bool { current(user) != nil }
    func isCurrentOrFormer(_ user: UserID) -> Bool { current(user) != nil || pastPosition(user) != nil }

    /// Nil if the user is not a member now.
    func role(of user: UserID) -> MemberRole? { current(user).map { standings[$0].role } }

    /// Whether they have sent a message since joining. Unlike being added, that is their own choice.
    func hasWritten(_ user: UserID) -> Bool { current(user).map { standings[$0].hasWritten } ?? false }

    /// What the user may read. The last range is open for a current member.
    func ranges(of user: UserID) -> [SeqRange] {
        var ranges = pastPosition(user).map { past[$0].ranges } ?? []
        if let position = current(user) { ranges.append(SeqRange(after: standings[position].after, through: nil)) }
        return ranges
    }

    /// Whether the user has deleted the message for themselves.
    func hasHidden(_ user: UserID, _ seq: UInt64) -> Bool {
        guard let hidden = settings[user]?.hidden else { return false }
        return hidden[hidden.lowerBound { $0 < seq }...].first == seq
    }

    func canRead(_ user: UserID, _ seq: UInt64) -> Bool {
        if settings[user] != nil { return !hasHidden(user, seq) && visible(to: user).contains { $0.contains(seq) } }
        if let position = current(user), seq > standings[position].after { return true }
        guard let position = pastPosition(user) else { return false }
        return past[position].ranges.contains { $0.contains(seq) }
    }

    /// How many ranges a non-member would have after joining: one more, unless they continue where they left.
    func rangeCount(of user: UserID, joiningAfter seq: UInt64) -> Int {
        guard let position = pastPosition(user) else { return 1 }
        let goesOn = past[position].ranges.last?.through == seq
        return past[position].ranges.count + (goesOn ? 0 : 1)
    }

    /// Nil if the user was never a member.
    func row(of user: UserID) -> MemberRow? {
        let ranges = ranges(of: user)
        guard !ranges.isEmpty else { return nil }
        return MemberRow(
            user: user, role: role(of: user) ?? .member, ranges: ranges, hasWritten: hasWritten(user),
            settings: settings(of: user))
    }

    func settings(of user: UserID) -> MemberSettings { settings[user] ?? MemberSettings() }

    /// In a direct conversation: whether one of the two accounts is deleted.
    var isClosed: Bool { settings.values.contains { $0.isGone } }

    /// The other member of a direct conversation, if they have archived it and neither muted it nor blocked the sender.
    func unmutedArchiver(other sender: UserID, at time: Int64) -> UserID? {
        settings.first { user, own in
            own.isArchived && user != sender && own.mutedUntil <= time && own.hiddenAbove == nil
        }?.key
    }

    mutating func set(_ changed: MemberSettings, of user: UserID) {
        settings[user] = changed == MemberSettings() ? nil : changed
    }

    /// Current members, except one who has blocked the other.
    var receivers: [UserID] {
        users.filter { settings[$0]?.hiddenAbove == nil }
    }

    /// What was sent while the user was a member, minus what they cleared and what a blocked user wrote.
    func visible(to user: UserID) -> [SeqRange] {
        let ranges = ranges(of: user)
        guard let own = settings[user] else { return ranges }
        return ranges.compactMap { range in
            let after = max(range.after, own.clearedTo)
            let through = own.hiddenAbove.map { min(range.through ?? .max, $0) } ?? range.through
            return after < through ?? .max ? SeqRange(after: after, through: through) : nil
        }
    }

    /// The user may not see changes after this seq, because they left or blocked the other member.
    func changesEnd(for user: UserID) -> UInt64 {
        if let hidden = settings[user]?.hiddenAbove { return hidden }
        return isCurrent(user) ? .max : ranges(of: user).last?.through ?? 0
    }

    /// In a direct conversation: whether the other member, who has blocked `user`, can still see this message.
    func isShown(_ seq: UInt64, toWhoBlocked user: UserID) -> Bool {
        settings.contains { $0.key != user && $0.value.hiddenAbove.map { seq <= $0 } ?? false }
    }

    /// Permanently hides the messages between `seq` and `head` from the user.
    mutating func skip(for user: UserID, from seq: UInt64, to head: UInt64) {
        guard let position = current(user), seq < head else { return }
        let after = standings[position].after
        standings[position].after = head
        guard after < seq else { return }
        if let past = pastPosition(user) {
            self.past[past].ranges.append(SeqRange(after: after, through: seq))
        } else {
            insertPast(Past(user: user, ranges: [SeqRange(after: after, through: seq)]))
        }
    }

    /// The former members who left at this seq or later, sorted.
    func former(leavingSince seq: UInt64) -> [UserID] {
        guard seq <= pastEnd else { return [] }
        return past.compactMap { $0.ranges.last?.through ?? 0 >= seq && !isCurrent($0.user) ? $0.user : nil }
    }

    /// Sorted by user, former ones too.
    var everyone: [UserID] { page(since: 0, after: nil, limit: .max) }

    func page(since seq: UInt64 = .max, after user: UserID?, limit: Int) -> [UserID] {
        var page: [UserID] = []
        guard limit > 0 else { return page }
        _ = visit(since: seq, after: user) {
            page.append($0)
            return page.count < limit
        }
        return page
    }

    /// See `PartitionState.visitMembers`.
    func visit(since seq: UInt64, after user: UserID?, _ body: (UserID) -> Bool) -> UserID? {
        var current = user.map { user in standings.lowerBound { $0.user <= user } } ?? standings.startIndex
        let firstPast = user.map { user in past.lowerBound { $0.user <= user } } ?? past.startIndex
        var former = seq <= pastEnd ? firstPast : past.endIndex
        while true {
            let a = current == standings.endIndex ? nil : standings[current].user
            let b = former == past.endIndex ? nil : past[former].user
            guard let next = a.map({ min($0, b ?? $0) }) ?? b else { return nil }
            if a == next { current = standings.index(after: current) }
            if b == next { former = past.index(after: former) }
            if !body(next) { return current == standings.endIndex && former == past.endIndex ? nil : next }
        }
    }

    /// Whether `visit` comes to the user.
    func visits(_ user: UserID, since seq: UInt64) -> Bool {
        seq <= pastEnd ? isCurrentOrFormer(user) : isCurrent(user)
    }

    /// The one who becomes owner when the owner leaves: the longest-standing admin, else member; the lowest id among
    /// those who came at the same seq.
    func successor(without leaving: Set<UserID>) -> UserID? {
        standings.lazy.filter { !leaving.contains($0.user) }.min { $0.inherits(before: $1) }?.user
    }

    /// Returns the members in the order in which `successor` chooses them.
    func successors(without leaving: Set<UserID>) -> [UserID] {
        standings.filter { !leaving.contains($0.user) }.sorted { $0.inherits(before: $1) }.map(\.user)
    }

    /// Members from a row of the tables.
    mutating func restore(_ row: MemberRow) {
        set(row.settings, of: row.user)
        var ranges = row.ranges
        let open = ranges.last.flatMap { $0.through == nil ? $0 : nil }
        if let open {
            ranges.removeLast()
            insertCurrent(Standing(user: row.user, after: open.after, role: row.role, hasWritten: row.hasWritten))
        } else {
            formerCount += 1
            pastEnd = max(pastEnd, ranges.last?.through ?? 0)
        }
        if !ranges.isEmpty || open == nil { insertPast(Past(user: row.user, ranges: ranges)) }
    }

    /// The user must not be a current member. If nothing was sent since they left, their old range continues.
    mutating func join(_ user: UserID, role: MemberRole, after seq: UInt64) {
        var standing = Standing(user: user, after: seq, role: role)
        if let position = pastPosition(user) {
            formerCount -= 1
            if let last = past[position].ranges.last {
                if last.through == seq { standing.after = last.after }
                if last.through == seq || last.through == last.after { past[position].ranges.removeLast() }
            }
            if past[position].ranges.isEmpty { past.remove(at: position) }
        }
        insertCurrent(standing)
    }

    /// `seq` is the last that they may read. Does nothing if they are not a member.
    mutating func leave(_ user: UserID, at seq: UInt64) {
        guard let position = current(user) else { return }
        let range = SeqRange(after: standings[position].after, through: seq)
        pastEnd = max(pastEnd, seq)
        standings.remove(at: position)
        formerCount += 1
        if let position = pastPosition(user) {
            if range.after < seq { past[position].ranges.append(range) }
        } else {
            insertPast(Past(user: user, ranges: [range]))
        }
    }

    mutating func setRole(_ role: MemberRole, of user: UserID) {
        if let position = current(user) { standings[position].role = role }
    }

    /// True if it is their first message since they joined.
    mutating func noteWriting(of user: UserID) -> Bool {
        guard let position = current(user), !standings[position].hasWritten else { return false }
        standings[position].hasWritten = true
        return true
    }

    /// Returns those who had written.
    mutating func forgetWriting() -> [UserID] {
        let writers = standings.filter(\.hasWritten).map(\.user)
        for user in writers { if let position = current(user) { standings[position].hasWritten = false } }
        return writers
    }

    private mutating func insertCurrent(_ standing: Standing) {
        standings.insert(standing, at: standings.lowerBound { $0.user < standing.user })
    }

    private mutating func insertPast(_ entry: Past) {
        past.insert(entry, at: past.lowerBound { $0.user < entry.user })
    }

    private func current(_ user: UserID) -> SortedList<Standing>.Index? {
        let position = standings.lowerBound { $0.user < user }
        return position < standings.endIndex && standings[position].user == user ? position : nil
    }

    private func pastPosition(_ user: UserID) -> SortedList<Past>.Index? {
        guard !past.isEmpty else { return nil }
        let position = past.lowerBound { $0.user < user }
        return position < past.endIndex && past[position].user == user ? position : nil
    }

    func checkInvariants(lastSeq: UInt64) -> [String] {
        var problems: [String] = []
        for (a, b) in zip(users, users.dropFirst()) where a >= b { problems.append("members not sorted at \(b)") }
        for (a, b) in zip(past, past.dropFirst()) where a.user >= b.user { problems.append("past not sorted") }
        if past.count(where: { !isCurrent($0.user) }) != formerCount { problems.append("former members miscounted") }
        for user in everyone {
            let ranges = ranges(of: user)
            for (a, b) in zip(ranges, ranges.dropFirst()) where (a.through ?? .max) >= b.after {
                problems.append("memberships of \(user) overlap or touch")
            }
            for range in ranges where range.after > lastSeq || (range.through ?? 0) > lastSeq {
                problems.append("membership of \(user) beyond \(lastSeq)")
            }
            for range in ranges where range.through.map({ $0 < range.after }) ?? false {
                problems.append("membership of \(user) ends before it begins")
            }
        }
        return problems
    }
}
