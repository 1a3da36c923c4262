import GRDB
import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel

extension TableStore {
    /// One search ends after this many rows of the log, or this many bytes of their bodies.
    private static var searchedRows: Int { ReadLimits.accounts }
    private static var searchedBodyBytes: Int { 4 << 20 }
    /// No entry that deletes an account is longer, even with the longest name of a node in its call.
    private static var longestDeletion: Int { 512 }

    package func deletions(for read: DeletionsRead, partition: PartitionID) throws(StoreError) -> Deletions {
        guard read.after < read.through else { return Deletions(accounts: [], next: nil) }
        let first = LogPosition(partition, read.after + 1)
        let last = LogPosition(partition, read.through)
        return try readState(of: partition) { reader in
            let rows: RowCursor = try reader.db.rows(LogRow.selectIndexed + " DESC", first, last)
            var found = Deletions(accounts: [], next: nil)
            var count = 0
            var bytes = 0
            while found.next == nil, let row = try rows.next() {
                let position = LogPosition(rowID: try row.integer(LogRow.columnCount))
                if let account = try Self.account(deletedBy: row, at: position, reader) {
                    found.accounts.append(account)
                }
                (count, bytes) = (count + 1, bytes + LogRow.bodyBytes(row))
                if count == Self.searchedRows || bytes >= Self.searchedBodyBytes {
                    found.next = DeletionsRead(after: read.after, through: position.index - 1)
                }
            }
            return found
        }
    }

    /// Only a row that looks like a deletion is checked, so that a damaged message does not end the search.
    private static func account(deletedBy row: Row, at position: LogPosition, _ reader: StateReader) throws
        -> AccountRecord?
    {
        guard LogRow.bodyBytes(row) <= longestDeletion,
            let command = LogRow.unchecked(row, position: position)?.stamped?.command.as(ChangeAccountCommand.self),
            case .deleted(let cleanup) = command.change
        else { return nil }
        _ = try LogRow.read(row, position: position)
        // The log does not say whether the command was accepted.
        guard var account = try reader.account(command.user), account.isDeleted else { return nil }
        account.cleanup = cleanup
        return account
    }
}
