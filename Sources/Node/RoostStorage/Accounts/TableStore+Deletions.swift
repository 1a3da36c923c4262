import GRDB
import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel

/// Searches a partition's log for the accounts that were deleted in a range of entries. A backup asks for them to learn
/// of the deletions that followed its snapshot.
extension TableStore {
    /// The most log rows that one search reads. It also ends after `searchedBodyBytes` bytes of their bodies.
    private static var searchedRows: Int { ReadLimits.accounts }
    private static var searchedBodyBytes: Int { 4 << 20 }
    /// The most bytes in the body of an entry that deletes an account, even if the entry carries the longest possible
    /// name of the node that proposed it.
    private static var longestDeletion: Int { 512 }

    package func deletions(for read: DeletionsRead, partition: PartitionID) throws(StoreError) -> Deletions {
        guard read.after < read.through else { return Deletions(accounts: [], next: nil) }
        let first = LogPosition(partition, read.after + 1)
        let last = LogPosition(partition, read.through)
        return try readState(of: partition) { reader in
            let rows = try reader.db.rows(LogRow.selectIndexed + " DESC", first, last)
            var found = Deletions(accounts: [], next: nil)
            var count = 0
            var bytes = 0
            while found.next == nil, let row = try rows.next() {
                let position = LogPosition(rowID: try row.integer(LogRow.columnCount))
                if let account = try Self.account(deletedBy: row, at: position, reader) {
                    found.accounts.append(account)
                }
                count += 1
                bytes += LogRow.bodyBytes(row)
                if count == Self.searchedRows || bytes >= Self.searchedBodyBytes {
                    found.next = DeletionsRead(after: read.after, through: position.index - 1)
                }
            }
            return found
        }
    }

    /// Returns the account that a log row has deleted, if any. The checksum is verified only if the row looks like a
    /// deletion, so that a damaged message does not end the search.
    private static func account(deletedBy row: Row, at position: LogPosition, _ reader: StateReader) throws
        -> AccountRecord?
    {
        guard LogRow.bodyBytes(row) <= longestDeletion,
            let command = LogRow.unchecked(row, position: position)?.stamped?.command.as(ChangeAccountCommand.self),
            case .deleted(let cleanup) = command.change
        else { return nil }
        _ = try LogRow.read(row, position: position)
        // The log does not say whether the command was accepted, so the account's row must confirm the deletion.
        guard var account = try reader.account(command.user), account.isDeleted else { return nil }
        account.cleanup = cleanup
        return account
    }
}
