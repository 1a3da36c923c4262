import GRDB
package import RoostChat
package import RoostCore

/// The keys of `names`, by which people are found: their username and their name, from each word or glyph on. Only that
/// table and queries use them, so a new Unicode version can at worst miss some names.
enum SearchKey {
    /// In scalars.
    private static let maxLength = 32
    /// Accounts in one step of `renewNames`.
    private static let renewedAtOnce = 200

    static func keys(of account: AccountRecord) -> Set<String> {
        guard !account.isDeleted else { return [] }
        let keys = [account.username, account.profile.name].compactMap(\.self).flatMap(NameSpellings.of)
            .flatMap(keys(of:))
        return Set(keys.map { shelf(disabled: account.disabled) + $0 } + [listKey(of: account)].compactMap(\.self))
    }

    /// What stands before each key. Disabled accounts are filed apart, so that they crowd nobody out of a search.
    static func shelf(disabled: Bool) -> String { disabled ? "\u{1}" : "" }

    private static func keys(of name: String) -> [String] {
        let words = SearchWords.of(name)
        // A name may be all punctuation.
        return words.isEmpty ? [shortened(name)] : words.indices.map { shortened(phrase(words[$0...]) + " ") }
    }

    /// What the keys that match these words begin with. One letter must be a whole word, or it would list everybody.
    static func beginning(_ words: [SearchWords.Word]) -> String {
        let phrase = phrase(words[...])
        return phrase.unicodeScalars.count == 1 && words.first?.isGlyph == false ? phrase + " " : shortened(phrase)
    }

    /// The beginning of one term, and the same after an article, as in الحسن or הלוי.
    static func beginnings(ofTerm words: [SearchWords.Word]) -> [String] {
        let plain: String = beginning(words)
        return [plain] + (WordForms.article(before: plain).map { [shortened($0 + plain)] } ?? [])
    }

    /// Glyphs get no space between them: people write 田中 花子 both ways.
    private static func phrase(_ words: ArraySlice<SearchWords.Word>) -> String {
        let words = words.prefix(maxLength)
        return words.indices.map { place in
            let needsSpace = place > words.startIndex && !(words[place - 1].isGlyph && words[place].isGlyph)
            return (needsSpace ? " " : "") + words[place].folded
        }.joined()
    }

    static func shortened(_ key: String) -> String { String(key.unicodeScalars.prefix(maxLength)) }

    static func write(_ account: AccountRecord, _ partition: PartitionID, _ db: Database) throws {
        try db.run("DELETE FROM names INDEXED BY names_users WHERE partition = ? AND user = ?", partition, account.user)
        for key in keys(of: account).sorted() {
            try db.insert(.names, partition, key, account.user)
        }
    }

    /// Files the next accounts of `stale_names` anew. Leaves damaged rows to the scrubber.
    static func renewNames(of partition: PartitionID, _ db: Database) throws {
        let rows = try db.rows(
            CheckedTable.accounts.select(
                "partition = ?1 AND user > (SELECT user FROM stale_names WHERE partition = ?1) ORDER BY user LIMIT ?2"),
            partition, renewedAtOnce)
        var accounts: [AccountRecord] = []
        while let row = try rows.next() {
            if row.isWhole(.accounts), let account: AccountRecord = try? row.decoded(2) { accounts.append(account) }
        }
        for account in accounts { try write(account, partition, db) }
        guard let last = accounts.last else {
            return try db.run("DELETE FROM stale_names WHERE partition = ?", partition)
        }
        try db.run("UPDATE stale_names SET user = ? WHERE partition = ?", last.user, partition)
    }
}

extension SQLiteStore {
    /// The most rows of `names` that one lookup reads. A word that everybody has, such as the domain of their e-mail
    /// addresses, takes a row for each name of each person. A more exact search finds the rest.
    private static let maxNamesRead = 20_000

    package func users(
        partition: PartitionID, named text: String, disabled: Bool = false, limit: Int
    ) throws(StoreError) -> [UserID] {
        var found: [UserID] = []
        for spelling in NameSpellings.of(text) {
            found = try users(partition: partition, spelled: spelling, disabled: disabled, after: found, limit: limit)
        }
        return found
    }

    private func users(
        partition: PartitionID, spelled text: String, disabled: Bool, after found: [UserID], limit: Int
    ) throws(StoreError) -> [UserID] {
        let (terms, shelf) = (SearchPattern(text).terms, SearchKey.shelf(disabled: disabled))
        let inARow = shelf + (terms.isEmpty ? SearchKey.shortened(text) : SearchKey.beginning(Array(terms.joined())))
        // The longest is likely the rarest.
        let apart: [[String]] = terms.map { SearchKey.beginnings(ofTerm: $0).map { shelf + $0 } }
            .sorted { $0[0].utf8.count > $1[0].utf8.count }
        return try readSnapshot { db in
            var users = found
            func find(_ key: String, with others: ArraySlice<[String]>) throws {
                let rows = try db.rows(
                    "SELECT user FROM names WHERE partition = ? AND key >= ? AND key < ? ORDER BY key LIMIT ?",
                    partition, key, key + "\u{10ffff}", Self.maxNamesRead)
                while users.count < limit, let row = try rows.next() {
                    let user = UserID(try row.uuid(0))
                    // One user may be found by several words.
                    guard !users.contains(user), try others.allSatisfy({ try $0.contains { try has($0, user) } }) else {
                        continue
                    }
                    users.append(user)
                }
            }
            func has(_ key: String, _ user: UserID) throws -> Bool {
                try db.firstInteger(
                    """
                    SELECT 1 FROM names INDEXED BY names_users
                    WHERE partition = ? AND user = ? AND key >= ? AND key < ?
                    """, partition, user, key, key + "\u{10ffff}") != nil
            }
            try find(inARow, with: [])
            for key in apart.first ?? [] where key != inARow { try find(key, with: apart.dropFirst()) }
            return users
        }
    }

    package func partitionWithStaleNames() throws(StoreError) -> PartitionID? {
        try readSnapshot { db in
            try db.firstInteger("SELECT partition FROM stale_names").map { PartitionID(UInt16(clamping: $0)) }
        }
    }
}
