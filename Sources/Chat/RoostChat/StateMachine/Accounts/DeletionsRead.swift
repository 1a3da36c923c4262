package import RoostCore
internal import RoostModel

/// Returns the accounts that were deleted by a range of log entries, the newest first and a page at a time. It reads
/// the log because, once an account is cleaned up, only what is left of its deletion's entry says whether its messages
/// were to be removed.
package struct DeletionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The range has the entries above this index, and up to `through`.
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
        let partition = replica.partition
        let applied = replica.state.appliedIndex
        let read = DeletionsRead(after: after, through: min(through, applied))
        return .lookUp(for: .everybody, .everything) { store in
            try store.deletions(for: read, partition: partition)
        } then: { found, replica in
            // If the replica is being removed, its tables may wrongly look empty.
            replica.isGone ? .refuse(.unavailable) : .answer(found)
        }
    }
}

package struct Deletions: Sendable, Equatable, WireRecord {
    /// The deleted accounts as they are now, except that `cleanup` is what each deletion asked for.
    package var accounts: [AccountRecord]
    /// The read for the older entries, or nil if the whole range was searched.
    package var next: DeletionsRead?

    package init(accounts: [AccountRecord], next: DeletionsRead?) {
        self.accounts = accounts
        self.next = next
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.accounts, $0.next) }, Self.init) }
}
