import GRDB
package import RoostChat
package import RoostCore
internal import RoostModel

extension TableStore {
    /// A search looks at no more than this many open conversations of a partition, the largest first.
    private static var maxListingsRead: Int { 5_000 }

    package func listings(partition: PartitionID, named text: String, after: DirectoryPlace?, limit: Int)
        throws(StoreError) -> [Listing]
    {
        let sql = Listing.table.select(
            "partition = ? AND (members, id) < (?, coalesce(?, x'')) ORDER BY members DESC, id DESC LIMIT ?")
        let pattern = SearchPattern(text)
        return try readState(of: partition) { reader in
            let members = after.map { Int64($0.memberCount) } ?? .max
            let rows = try reader.db.rows(sql, partition, members, after?.id, Self.maxListingsRead)
            var found: [Listing] = []
            while found.count < limit, let row = try rows.next() {
                try row.check(Listing.table, of: partition)
                let listing = try Listing(columns: row)
                let name = listing.name ?? ""
                // Punctuation alone is no word.
                if pattern.terms.isEmpty ? text.isEmpty || name.contains(text) : pattern.matches([name]) {
                    found.append(listing)
                }
            }
            return found
        }
    }
}
