internal import RoostModel
internal import RoostProtocol

/// The current and former members of a conversation. Current members are kept in an array, because every message needs
/// them. Past memberships are kept separately, and most conversations have none.
struct MemberTable: Sendable {
    private struct Standing {
        /// This membership can read seqs above this one.
        var after: UInt64
        var role: MemberRole
        var hasWritten = false
    }

    /// Memberships that ended, of a former member or of one who came back.
    private struct Past {
        var user: UserID
        /// Ascending, closed, neither empty nor touching each other; but a former member who could never read anything
        /// has one empty range.
        var ranges: [SeqRange]
    }

    /// Current members, sorted.
    private(set) var users: [UserID] = []
    /// Parallel to `users`.
    private var standings: [Standing] = []
    /// Sorted by user.
    private var past: [Past] = []
    private(set) var formerCount = 0
    /// Only for members who have changed a setting.
    private var settings: [UserID: MemberSettings] = [:]

    var everCount: Int { users.count + formerCount }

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

    mutating func set(_ changed: MemberSettings, of user: UserID) {
        settings[user] = changed == MemberSettings() ? nil : changed
    }

    /// Current members, except one who has blocked the other.
    var receivers: [UserID] {
        settings.isEmpty ? users : users.filter { settings[$0]?.hiddenAbove == nil }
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

    /// Sorted by user, former ones too.
    var everyone: [UserID] {
        guard formerCount > 0 else { return users }
        return (users + past.lazy.map(\.user).filter { !isCurrent($0) }).sorted()
    }

    /// The one who becomes owner when the owner leaves: the longest-standing admin, else member; the lowest id among
    /// those who came at the same seq.
    func successor(without leaving: Set<UserID>) -> UserID? {
        var best: Int?
        for position in users.indices where !leaving.contains(users[position]) {
            guard let found = best else {
                best = position
                continue
            }
            let (a, b) = (standings[position], standings[found])
            if (b.role.rawValue, a.after) < (a.role.rawValue, b.after) { best = position }
        }
        return best.map { users[$0] }
    }

    /// Members from a row of the tables.
    mutating func restore(_ row: MemberRow) {
        set(row.settings, of: row.user)
        var ranges = row.ranges
        let open = ranges.last.flatMap { $0.through == nil ? $0 : nil }
        if let open {
            ranges.removeLast()
            insertCurrent(row.user, Standing(after: open.after, role: row.role, hasWritten: row.hasWritten))
        } else {
            formerCount += 1
        }
        if !ranges.isEmpty || open == nil { insertPast(Past(user: row.user, ranges: ranges)) }
    }

    /// The user must not be a current member. If nothing was sent since they left, their old range continues.
    mutating func join(_ user: UserID, role: MemberRole, after seq: UInt64) {
        var standing = Standing(after: seq, role: role)
        if let position = pastPosition(user) {
            formerCount -= 1
            if let last = past[position].ranges.last {
                if last.through == seq { standing.after = last.after }
                if last.through == seq || last.through == last.after { past[position].ranges.removeLast() }
            }
            if past[position].ranges.isEmpty { past.remove(at: position) }
        }
        insertCurrent(user, standing)
    }

    /// `seq` is the last that they may read. Does nothing if they are not a member.
    mutating func leave(_ user: UserID, at seq: UInt64) {
        guard let position = current(user) else { return }
        let range = SeqRange(after: standings[position].after, through: seq)
        users.remove(at: position)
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

    private mutating func insertCurrent(_ user: UserID, _ standing: Standing) {
        let position = users.lowerBound { $0 < user }
        users.insert(user, at: position)
        standings.insert(standing, at: position)
    }

    private mutating func insertPast(_ entry: Past) {
        past.insert(entry, at: past.lowerBound { $0.user < entry.user })
    }

    private func current(_ user: UserID) -> Int? {
        let position = users.lowerBound { $0 < user }
        return position < users.count && users[position] == user ? position : nil
    }

    private func pastPosition(_ user: UserID) -> Int? {
        guard !past.isEmpty else { return nil }
        let position = past.lowerBound { $0.user < user }
        return position < past.count && past[position].user == user ? position : nil
    }

    func checkInvariants(lastSeq: UInt64) -> [String] {
        var problems: [String] = []
        if users.count != standings.count { problems.append("members and standings differ in number") }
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
