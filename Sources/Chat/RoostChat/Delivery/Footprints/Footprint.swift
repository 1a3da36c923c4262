package import RoostCore
internal import RoostModel

/// The partitions in which a user is or was a member of a conversation. Sessions and lists ask only those partitions.
///
/// The footprint is stored in the user's home partition, which holds their account. It only grows, and may list too
/// many partitions but never too few. See docs/internals/decisions/0033-footprints.md.
package struct Footprint: Sendable, Equatable {
    package var user: UserID
    package var partitions: PartitionSet

    package init(of user: UserID, _ partitions: PartitionSet) {
        self.user = user
        self.partitions = partitions
    }
}

extension Footprint: PartitionRow {
    package static let table = CheckedTable(40, "footprints", key: ["partition", "user"], values: ["partitions"])

    package var keyCells: [Cell] { [.id(user)] }
    package var valueCells: [Cell] { [.blob(partitions.encoded)] }

    package init(columns row: some StoredColumns) throws { try self.init(of: UserID(row.uuid(1)), row.decoded(2)) }
}

/// Adds a partition to the footprints of users who have the same home partition. They need not have an account yet.
package struct NoteFootprintsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var partition: PartitionID
    package var users: [UserID]

    package init(_ partition: PartitionID, for users: [UserID]) {
        self.partition = partition
        self.users = users
    }

    /// Returns one command for each home partition of the users, in a cluster of `count` partitions. A long list of
    /// users is split into several commands, because the node does nothing else while it applies a log entry.
    package static func all(_ partition: PartitionID, for users: [UserID], among count: Int) -> [Self] {
        Dictionary(grouping: users.sortedOnce) { PartitionID(of: $0.uuid, count: count) }.sorted { $0.key < $1.key }
            .flatMap { $0.value.chunks(of: ReadLimits.accounts) }.map { Self(partition, for: $0) }
    }

    package static let tag = CommandTag(70, "noteFootprints")
    package var home: HomePartition { users.first.map { .of($0) } ?? .given }
    package var accounts: [UserID] { users }
    package static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.users) }, Self.init(_:for:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard Int(partition.value) < state.limits.partitions else { return .rejected(.invalid) }
        for user in users where isNews(to: state[user: user]) {
            state[user: user].footprint[partition] = true
            output.changes.append(.write(Footprint(of: user, state[user: user].footprint)))
            output.grownFootprints.append(user)
        }
        return .done
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        users.contains { !state.isCached(account: $0) || isNews(to: state[user: $0]) } ? nil : .done
    }

    private func isNews(to account: AccountState) -> Bool { account.keepsFootprint && !account.footprint[partition] }
}

extension AccountState {
    /// Whether the account's footprint is maintained. A deleted account needs its footprint until its conversations are
    /// cleaned up.
    fileprivate var keepsFootprint: Bool { record.map { !$0.isDeleted || $0.cleanup != nil } ?? true }
}

extension PartitionState {
    /// Returns the footprint of a user whose account is in this partition. As long as the stored footprint could be
    /// incomplete, the result is all partitions.
    package func footprint(of user: UserID) -> PartitionSet {
        guard footprintStage == .complete, self[user: user].keepsFootprint else {
            return PartitionSet(count: limits.partitions)
        }
        return self[user: user].footprint
    }

    /// Returns the users whom the command may make members of a conversation, and who are not known to have been its
    /// members before. It looks only at cached conversations, and loads nothing.
    package func newcomers(by command: Command) -> [UserID] {
        switch command {
        case .send(let send):
            guard let peer = send.peer, conversations.peek(send.conversation) == nil else { return [] }
            return [send.sender, peer]
        case .other(let command):
            guard let (conversation, users) = command.entrants else { return [] }
            guard let position = conversations.peek(conversation) else { return users }
            return users.filter { !conversations[position].members.isCurrentOrFormer($0) }
        }
    }
}
