import GRDB
package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostProtocol

extension SearchKey {
    /// What stands before the keys of the list of people, which no search looks at.
    static let listShelf: String = "\u{2}"
    /// All keys of that list are below this.
    static let endOfList: String = "\u{3}"
    /// In scalars. Names that agree that far are listed by id.
    private static let maxListKeyLength: Int = 64

    /// The one key by which the account is sorted into the list of people. Nil if strangers cannot find it.
    static func listKey(of account: AccountRecord) -> String? {
        guard account.isFound(by: .everybody) else { return nil }
        let name: String = account.profile.name ?? account.username
        let words: [String] = SearchWords.of(name).map { $0.isGlyph ? $0.folded : $0.folded + " " }
        // A name may be all punctuation.
        return listShelf + String((words.isEmpty ? name : words.joined()).unicodeScalars.prefix(maxListKeyLength))
    }
}

extension TableStore {
    /// One page passes at most this many people of a partition who have blocked the viewer.
    private static var maxBlockersPassed: Int { 2_000 }

    package func people(partition: PartitionID, for viewer: UserID, after: PeoplePlace?, limit: Int)
        throws(StoreError) -> [ListedPerson]
    {
        let sql: String = CheckedTable.names.select(
            "partition = ? AND (key, user) > (?, coalesce(?, x'')) AND key < ? ORDER BY key, user LIMIT ?")
        let first: String = SearchKey.listShelf + (after?.key ?? "")
        return try readState(of: partition) { reader in
            let rows: RowCursor = try reader.db.rows(
                sql, partition, first, after?.user, SearchKey.endOfList, limit + Self.maxBlockersPassed)
            var found: [ListedPerson] = []
            while found.count < limit, let row = try rows.next() {
                try row.check(.names, of: partition)
                guard let account = try reader.account(UserID(row.uuid(2))), account.isFound(by: viewer) else {
                    continue
                }
                let key = String(try row.text(1).unicodeScalars.dropFirst())
                found.append(ListedPerson(key: key, person: Person(account)))
            }
            return found
        }
    }
}
