public import RoostCore
package import RoostModel

/// The part of a conversation that decides who gets in and who may write.
struct ConversationAccess: Sendable {
    var rules = ConversationRules()
    /// The invites to the conversation, in no particular order.
    var invites: [Invite] = []
    var restraints: [UserID: Restraint] = [:]

    var rowCount: Int { invites.count + restraints.count }
    var heapBytes: Int { rowCount * 96 }

    /// The restraints of the users who are banned, or were silenced at some time, sorted by user.
    var restrictions: [Restraint] { restraints.values.filter(\.isRestriction).sorted { $0.user < $1.user } }

    subscript(user: UserID) -> Restraint { restraints[user] ?? Restraint(of: user) }

    /// Returns the table rows that store this state, in a fixed order.
    func rows(of id: ConversationID) -> [any GroupRow] {
        let own: [any GroupRow] = rules == ConversationRules() ? [] : [RulesRow(conversation: id, rules: rules)]
        return own + invites.sorted { $0.precedes($1) }.map { GroupInvite(conversation: id, invite: $0) }
            + restraints.values.sorted { $0.user < $1.user }.map { RestraintRow(conversation: id, restraint: $0) }
    }
}

package struct RulesRow: GroupRow {
    package var conversation: ConversationID
    package var rules: ConversationRules

    package static let table = CheckedTable(42, "conversation_rules", key: ["conversation"], values: ["rules"])
    package static var isInViews: Bool { true }
    package var keyCells: [Cell] { [.id(conversation)] }
    package var valueCells: [Cell] { [.blob(rules.encoded)] }
    package func restore(into conversation: inout ConversationState) { conversation.access.rules = rules }
}

extension RulesRow {
    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        self.init(conversation: conversation, rules: try row.decoded(1))
    }
}

extension PartitionState {
    /// Writes a row both to the cached conversation and to its table.
    mutating func write(_ row: some GroupRow, at position: Int, into output: inout ApplyOutput) {
        row.restore(into: &conversations[position])
        output.changes.append(.write(row))
    }

    /// Updates invites, silences and the directory of open groups. Call this after a change of members.
    mutating func adjustAccess(
        to change: MembersChange, by actor: UserID, at position: Int, into output: inout ApplyOutput
    ) {
        // An admin who is removed or demoted loses their invites, so that they cannot use them to get back in.
        let deposed = Set(change.removed + change.roles.filter { $0.role == .member }.map(\.user)).subtracting([actor])
        let id = conversations[position].id
        for invite in invites(to: id) where invite.creator.map(deposed.contains) == true {
            delete(invite, to: id, into: &output)
        }
        // A new owner's silence is lifted now, because no member would be allowed to lift it later.
        for heir in change.roles where heir.role == .owner {
            write(Restraint(of: heir.user), at: position, into: &output)
        }
        relist(at: position, into: &output)
    }

    /// Returns whether a user who cannot manage the conversation may still make invites, and see and revoke their own.
    func mayInvite(_ user: UserID, to id: ConversationID) -> Bool {
        position(of: id).map { conversations[$0].access.rules.membersAdd } == true && isMember(user, of: id)
    }

    /// Returns why the user may not manage a group or channel, or nil if they are its owner, one of its admins, or the
    /// cluster's operator.
    func refusal(ofManaging id: ConversationID, by user: UserID, with rights: OpenGroupRights = .membership)
        -> Rejection?
    {
        guard let position = position(of: id) else { return .noConversation(id) }
        guard let role = conversations[position].role(ofActor: user, with: rights) else { return .notMember }
        return conversations[position].isDirect || role == .member ? .notAllowed : nil
    }
}

extension ConversationRules: WireRecord, BinaryCodable {
    private var laterFlags: WidenedFlag<Bool>? {
        membersAdd || isClosed ? WidenedFlag(membersAdd, isClosed, unless: false) : nil
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.visibility, WidenedFlag($0.history == .all, $0.laterFlags), $0.slowSeconds) }) {
            var rules = Self(
                visibility: $0, history: $1.first ? .all : .joined, slowSeconds: $2,
                membersAdd: $1.second?.first == true)
            rules.isClosed = $1.second?.second == true
            return rules
        }
    }
}

extension ConversationRules.Visibility: WireTag {}
extension ConversationRules.History: WireTag {}

/// A change of a conversation's rules. A field that is nil leaves its rule as it is.
package struct RulesChange: Sendable, Equatable, WireRecord {
    package var visibility: ConversationRules.Visibility?
    package var history: ConversationRules.History?
    package var slowSeconds: UInt32?
    package var membersAdd: Bool?
    /// Setting this needs `PeerFrameCodec.roost2`.
    package var isClosed: Bool?

    package init(
        visibility: ConversationRules.Visibility? = nil, history: ConversationRules.History? = nil,
        slowSeconds: UInt32? = nil, membersAdd: Bool? = nil, isClosed: Bool? = nil
    ) {
        self.isClosed = isClosed
        self.membersAdd = membersAdd
        self.visibility = visibility
        self.history = history
        self.slowSeconds = slowSeconds
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.visibility, Widened($0.history, $0.isClosed), Widened($0.slowSeconds, $0.membersAdd)) }) {
            Self(visibility: $0, history: $1.first, slowSeconds: $2.first, membersAdd: $2.second, isClosed: $1.second)
        }
    }

    func applied(to rules: ConversationRules) -> ConversationRules {
        var changed = ConversationRules(
            visibility: visibility ?? rules.visibility, history: history ?? rules.history,
            slowSeconds: slowSeconds ?? rules.slowSeconds, membersAdd: membersAdd ?? rules.membersAdd)
        changed.isClosed = isClosed ?? rules.isClosed
        return changed
    }
}
