package import RoostCore
internal import RoostModel

/// Lists the command, read and row that link the users of an identity provider to existing accounts.
enum SignOnFeature: Feature {
    static let commands: [any StoredCommand.Type] = [IdentityLink.self]
    static let reads: [any DeclaredRead.Type] = [IdentityLinkRead.self]
    static let rows: [any TableRow.Type] = [IdentityLink.self]
}

/// Leads from a user of an identity provider, named `issuer:subject`, to an account with another name. The link is
/// valid only while that account names the same identity in its `SignOn`.
///
/// Links exist because a user's id is derived from their username and is in every message, so an account cannot be
/// renamed or merged. As both halves must agree, a failure between the two writes lets nobody in, and a restore needs
/// no repair. Linking disables the identity's own account, and a sign-in looks for a link only if that account is
/// missing or disabled. Readmitting a deleted user is a link to a new account, because others rely on the old one's
/// erasure.
package struct IdentityLink: Sendable, Equatable, StoredCommand, WireRecord {
    /// The most links that a partition holds.
    static let capacity: Int = 10_000

    /// The user id that is derived from the name `issuer:subject`.
    package var identity: UserID
    package var user: UserID

    package init(from identity: UserID, to user: UserID) {
        self.identity = identity
        self.user = user
    }

    package static let tag = CommandTag(243, "linkIdentity")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(identity) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.identity, $0.user) }, Self.init(from:to:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.resident[Self.self].rows.count < Self.capacity || state.resident[Self.self].contains(self) else {
            return .rejected(.limitExceeded)
        }
        state.resident[Self.self].write(self, into: &output)
        return .done
    }
}

extension IdentityLink: SortedRow {
    package static let table = CheckedTable(72, "identity_links", key: ["partition", "identity"], values: ["user"])

    package var keyCells: [Cell] { [.id(identity)] }
    package var valueCells: [Cell] { [.id(user)] }
    package func precedes(_ other: Self) -> Bool { identity < other.identity }

    package init(columns row: some StoredColumns) throws {
        try self.init(from: UserID(row.uuid(1)), to: UserID(row.uuid(2)))
    }
}

/// Returns the account to which an identity is linked, or nil if there is no link.
package struct IdentityLinkRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var identity: UserID

    package init(_ identity: UserID) { self.identity = identity }

    static var tag: UInt8 { 245 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(identity) }
    package static var fields: some WireFields<Self> { FieldList({ $0.identity }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<UserID?> {
        .answer(replica.state.resident[IdentityLink.self].row(identity, by: \.identity)?.user)
    }
}
