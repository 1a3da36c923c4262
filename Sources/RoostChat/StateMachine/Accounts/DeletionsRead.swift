package import RoostCore
internal import RoostModel

/// The accounts that a range of the log has deleted, the newest first and a page at a time. Once an account is cleaned
/// up, only the remnant of its deletion says whether its messages were to be removed.
package struct DeletionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The entries are above this index, and up to `through`.
    package var after: UInt64
    package var through: UInt64

    package init(after: UInt64, through: UInt64 = .max) {
        self.after = after
        self.through = through
    }

    static var tag: UInt8 { 82 }
    static var isExport: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.through) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Deletions> {
        let partition: PartitionID = replica.partition
        let applied: UInt64 = replica.state.appliedIndex
        let read = DeletionsRead(after: after, through: min(through, applied))
        return .lookUp(for: .everybody, .everything) { store in
            try store.deletions(for: read, partition: partition)
        } then: { found, replica in
            // Tables that are being removed look empty.
            replica.isGone ? .refuse(.unavailable) : .answer(found)
        }
    }
}

package struct Deletions: Sendable, Equatable, WireRecord {
    /// Each account as it is now, except that `cleanup` is what its deletion asked for.
    package var accounts: [AccountRecord]
    /// The read for the older entries. Nil if the whole range was searched.
    package var next: DeletionsRead?

    package init(accounts: [AccountRecord], next: DeletionsRead?) {
        self.accounts = accounts
        self.next = next
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.accounts, $0.next) }, Self.init) }
}
