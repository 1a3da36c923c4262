internal import NIOCore
package import RoostCore
package import RoostModel

/// Creates a conversation. If it exists already with the same parameters, the command returns it, so retries succeed.
package struct CreateConversationCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var creator: UserID
    /// The members other than the creator, sorted and without duplicates.
    package var members: [UserID]
    /// The group's first description and rules, or nil for the defaults. Setting this requires version 3 of the
    /// protocol between nodes.
    package var setup: GroupSetup?
    package init(
        id: ConversationID, type: ConversationType, name: String?, creator: UserID, members: [UserID],
        setup: GroupSetup? = nil
    ) {
        self.id = id
        self.type = type
        self.name = name
        self.creator = creator
        self.members = members
        self.setup = setup
    }

    package static let tag = CommandTag(5, "createConversation")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(id) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (id, creator) }
    package var entrants: (conversation: ConversationID, users: [UserID])? { (id, members + [creator]) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.type, Widened($0.name, $0.setup), $0.creator, $0.members) }) {
            Self(id: $0, type: $1, name: $2.first, creator: $3, members: $4, setup: $2.second)
        }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let result = earlyAnswer(in: state, at: stamp) { return result }
        // A direct conversation is named after its members, so that nobody can call one "Support".
        let isNamed = type == .group || type == .channel
        let row = ConversationRow(
            id: id, type: type, name: isNamed ? name : nil, createdAt: stamp, creator: creator,
            parametersHash: parametersHash, lastSeq: 0, lastSentAt: 0)
        let position = state.open(row, owner: creator, others: others, into: &output)
        output.changes.append(.conversation(state.conversations[position].row))
        if let setup { state.carryOut(setup, at: position, into: &output) }
        return .conversation(state.shown(state.conversations[position], to: creator))
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        let others = others
        switch type {
        case .direct, .self:
            let peer = others.first ?? creator
            guard others.count == (type == .direct ? 1 : 0), setup == nil,
                id == ConversationID(direct: creator, peer)
            else { return .rejected(.invalid) }
        case .group, .channel:
            // A group must not take the id of two users' direct conversation.
            if id.isDerived || setup?.isValid == false { return .rejected(.invalid) }
        }
        if let position = state.position(of: id) {
            let present = state.conversations[position]
            let same = present.type == type && present.parametersHash == parametersHash
            guard same else { return .rejected(.conflict) }
            // A creator who has left is not shown the conversation, like any other former member.
            return present.members.isCurrent(creator)
                ? .conversation(state.shown(present, to: creator)) : .rejected(.notMember)
        }
        if let name, name.utf8.count > state.limits.nameBytes { return .rejected(.invalid) }
        if others.count + 1 > state.limits.members || state.isAtConversationLimit(creator)
            || !state.mayGather(others.count + 1, in: creator)
        {
            return .rejected(.limitExceeded)
        }
        return nil
    }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        guard try tables.creationTime(of: id) == entry.stamp else { return .nothing }
        return .remnant(Command(Self(id: id, type: type, name: nil, creator: creator, members: members)))
    }

    /// The members other than the creator, sorted and without duplicates even if the proposer did not ensure that.
    private var others: [UserID] { members.filter { $0 != creator }.sortedOnce }

    /// The hash for a direct conversation, or a user's conversation with themselves. It is constant, because creator
    /// and name do not matter there, so no parameters can conflict.
    static var directParametersHash: UInt64 { 0 }

    private var parametersHash: UInt64 {
        guard type == .group || type == .channel else { return Self.directParametersHash }
        var hash = StableHash.mix(UInt64(type.rawValue))
        hash = StableHash.mix(hash ^ (name.map { StableHash.of($0) | 1 } ?? 0))
        hash = StableHash.mix(hash ^ StableHash.of(creator.uuid))
        for user in others { hash = StableHash.mix(hash ^ StableHash.of(user.uuid)) }
        if let setup { hash = StableHash.mix(hash ^ StableHash.of(setup.encoded.readableBytesView)) }
        return hash
    }
}
