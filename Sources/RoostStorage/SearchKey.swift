import Foundation
import GRDB
package import RoostModel
import RoostProtocol

/// Normalises names for search, ignoring case, accents and width. Only `names` and queries use it, so a new Unicode
/// version can at worst miss some names.
enum SearchKey {
    /// How many words of a name are searchable.
    private static let maxWords = 4

    static func fold(_ text: String) -> String {
        text.folding(options: [.caseInsensitive, .diacriticInsensitive, .widthInsensitive], locale: nil)
    }

    /// The username, the name, and what follows each space in it.
    static func keys(of account: AccountRecord) -> Set<String> {
        guard !account.disabled else { return [] }
        var keys: Set = [fold(account.username)]
        var rest = fold(account.profile.name ?? "")[...]
        for _ in 0..<maxWords where !rest.isEmpty {
            keys.insert(String(rest))
            rest = rest.drop { $0 != " " }.drop { $0 == " " }
        }
        return keys
    }
}

extension StateRowWriter {
    func writeNames(of account: AccountRecord, _ partition: PartitionID) throws {
        try db.run("DELETE FROM names INDEXED BY names_users WHERE partition = ? AND user = ?", partition, account.user)
        for key in SearchKey.keys(of: account).sorted() {
            try db.insert(.names, partition, key, account.user)
        }
    }
}

extension SQLiteStore {
    package func users(partition: PartitionID, named beginning: String, limit: Int) throws(StoreError) -> [UserID] {
        let key = SearchKey.fold(beginning)
        return try readSnapshot { db in
            // One user may be found by several words.
            let rows = try db.rows(
                "SELECT key, user FROM names WHERE partition = ? AND key >= ? AND key < ? ORDER BY key LIMIT ?",
                partition, key, key + "\u{10ffff}", limit)
            var users: [UserID] = []
            while let row = try rows.next() {
                let user = UserID(try row.uuid(1))
                if !users.contains(user) { users.append(user) }
            }
            return users
        }
    }
}
