internal import GRDB
package import RoostChat
package import RoostCore
internal import RoostModel

extension TableStore {
    /// Returns a page of the users who have a membership in the partition, sorted by id. A user appears once for each
    /// of their memberships.
    package func members(partition: PartitionID, after user: UserID?, limit: Int) throws(StoreError) -> [UserID] {
        let sql = CheckedTable.memberships.select("partition = ? AND user > coalesce(?, x'') ORDER BY user LIMIT ?")
        return try readState(of: partition) { reader in
            try reader.all(.memberships, reader.db.rows(sql, partition, user, limit)) { UserID(try $0.uuid(1)) }
        }
    }
}
