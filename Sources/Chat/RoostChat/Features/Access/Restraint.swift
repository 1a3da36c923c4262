package import RoostCore
internal import RoostModel

/// What keeps one user from joining or writing in a conversation: a ban, a silence, or the pause of slow mode. It
/// outlasts their membership. Times are microseconds since 1970.
package struct Restraint: Sendable, Equatable, WireRecord, BinaryCodable {
    /// The end of a silence that lasts until it is lifted. The value is in the year 2100.
    package static let indefinitely: Int64 = 4_102_444_800_000_000
    /// The most users that can be banned or silenced in one conversation.
    package static let maxRestrictions = 10_000

    package var user: UserID
    package var isBanned: Bool
    package var silencedUntil: Int64?
    /// When the user last wrote in slow mode.
    package var wroteAt: Int64?

    package init(of user: UserID, isBanned: Bool = false, silencedUntil: Int64? = nil, wroteAt: Int64? = nil) {
        self.user = user
        self.isBanned = isBanned
        self.silencedUntil = silencedUntil
        self.wroteAt = wroteAt
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.isBanned, $0.silencedUntil, $0.wroteAt) }, Self.init)
    }

    var isRestriction: Bool { isBanned || silencedUntil != nil }
    func isSilenced(at now: Int64) -> Bool { now < silencedUntil ?? .min }
}

struct RestraintRow: GroupRow {
    var conversation: ConversationID
    var restraint: Restraint

    static let table = CheckedTable(44, "restraints", key: ["conversation", "user"], values: ["restraint"])
    var keyCells: [Cell] { [.id(conversation), .id(restraint.user)] }
    var valueCells: [Cell] { [.blob(restraint.encoded)] }
    func restore(into state: inout ConversationState) { state.access.restraints[restraint.user] = restraint }
}

extension RestraintRow {
    init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        self.init(conversation: conversation, restraint: try row.decoded(2))
    }
}

extension PartitionState {
    mutating func write(_ restraint: Restraint, at position: Int, into output: inout ApplyOutput) {
        guard restraint != conversations[position].access[restraint.user] else { return }
        let row = RestraintRow(conversation: conversations[position].id, restraint: restraint)
        if conversations[position].members.isCurrent(restraint.user) {
            journal.note(row.conversation, for: restraint.user)
        }
        guard restraint == Restraint(of: restraint.user) else { return write(row, at: position, into: &output) }
        conversations[position].access.restraints[restraint.user] = nil
        output.changes.append(.delete(row))
    }

    func isSilenced(_ user: UserID, in conversation: ConversationID, at time: Int64) -> Bool {
        position(of: conversation).map { conversations[$0].access[user].isSilenced(at: time) } ?? false
    }

    /// Returns the refusal if a silence or slow mode keeps the member from sending a message now, and nil otherwise.
    func holdUp(of sender: UserID, in conversation: ConversationState, at now: Int64) -> CommandResult? {
        guard !conversation.access.restraints.isEmpty else { return nil }
        let restraint = conversation.access[sender]
        if restraint.isSilenced(at: now), !limits.planted.contains(.silenceIgnored) { return .rejected(.silenced) }
        guard conversation.slowsDown(sender), let last = restraint.wroteAt else { return nil }
        // If a wrong clock has dated the last message in the future, the pause after it counts as over.
        if now < lastStamp, last > now { return nil }
        let pause = Int64(conversation.access.rules.slowSeconds) * 1_000_000
        let left = min(pause, last &+ pause &- now)
        return left > 0 ? .tooSoon(milliseconds: UInt32(clamping: (left + 999) / 1_000)) : nil
    }

    /// Starts the sender's pause after a message, if slow mode applies to them.
    mutating func notePause(of sender: UserID, at position: Int, into output: inout ApplyOutput) {
        guard conversations[position].slowsDown(sender), !limits.planted.contains(.slowModeIgnored) else { return }
        var restraint = conversations[position].access[sender]
        restraint.wroteAt = time(at: conversations[position].lastMessageAt)
        write(restraint, at: position, into: &output)
    }
}

extension ConversationState {
    fileprivate func slowsDown(_ user: UserID) -> Bool {
        access.rules.slowSeconds > 0 && members.role(of: user) == .member
    }
}
