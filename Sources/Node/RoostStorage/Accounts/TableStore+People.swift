import GRDB
package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostProtocol

extension SearchKey {
    /// The prefix of the keys that sort the list of people. They share the table `names` with the keys for searching
    /// people, and the prefix keeps searches from finding them.
    static let listShelf: String = "\u{2}"
    /// An upper bound for all keys that begin with `listShelf`.
    static let endOfList: String = "\u{3}"
    /// The most Unicode scalars of a name that its key contains. Names that agree that far are listed by id.
    private static let maxListKeyLength: Int = 64

    /// Returns the key by which the account is sorted in the list of people, or nil if strangers may not find the
    /// account.
    static func listKey(of account: AccountRecord) -> String? {
        guard account.isFound(by: .everybody) else { return nil }
        let name = account.profile.name ?? account.username
        let words: [String] = SearchWords.of(name).map { $0.isGlyph ? $0.folded : $0.folded + " " }
        // A name that consists only of punctuation has no words, and is used as it is.
        return listShelf + String((words.isEmpty ? name : words.joined()).unicodeScalars.prefix(maxListKeyLength))
    }
}

extension TableStore {
    /// The most people who have blocked the viewer that one page skips in a partition. The page lacks those behind
    /// them.
    private static var maxBlockersPassed: Int { 2_000 }

    package func people(partition: PartitionID, for viewer: UserID, after: PeoplePlace?, limit: Int)
        throws(StoreError) -> [ListedPerson]
    {
        let sql = CheckedTable.names.select(
            "partition = ? AND (key, user) > (?, coalesce(?, x'')) AND key < ? ORDER BY key, user LIMIT ?")
        let first = SearchKey.listShelf + (after?.key ?? "")
        return try readState(of: partition) { reader in
            let rows = try reader.db.rows(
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
