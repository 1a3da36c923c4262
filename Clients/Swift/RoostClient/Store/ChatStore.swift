internal import Foundation
internal import GRDB
internal import RoostModel

/// Who is signed in on a device, and how far the device has synchronised.
struct AccountRecord: Codable, Equatable, Sendable {
    var device = ClientIDs.uuid().description
    var user: UserID?
    var token: String?
    /// The issuer and subject in the last token that the app's `getToken` function returned for this user.
    var subject: TokenSubject?
    /// When `token` was issued, in UNIX seconds of the cluster's time.
    var tokenAt: Double?
    var cluster: String?
    /// The newest message that the device has had from that cluster.
    var newestSeen: NewestSeen?
    /// The URLs of the cluster's nodes, as the last connection has listed them.
    var nodes: [String]?
    /// The time up to which the device has all messages, in UNIX seconds.
    var since: Double?
    /// What to add to the device's clock to get the cluster's, in seconds.
    var clockOffset = 0.0
    var list: ListPosition?
    /// The name of the account's notification level. It is nil until a node was asked for it.
    var notify: String?
    /// True if `getToken` has last said that nobody is signed in.
    var isHidden: Bool?
    /// The last seq of each conversation when a revoked token emptied the store, until a session has caught up.
    var emptiedAt: [ConversationID: UInt64]?
}

/// How current and how complete the stored list of conversations is.
struct ListPosition: Codable, Equatable, Sendable {
    /// The value to pass as `since`, so that a node returns only the later changes to the list.
    var state: String
    /// The cursor of the list's next page, or nil if the whole list is stored.
    var cursor: String?
}

/// One change to the device's store.
enum StoreWrite: Sendable {
    case account(AccountRecord)
    case conversation(ConversationRecord)
    case person(PersonRecord)
    case pending(PendingRecord)
    case answered(MessageID)
    /// Adds a message from the WebSocket session. The session skips no messages, so this leaves no gap.
    case add(MessageRecord)
    /// Adds such a message only if an earlier one of its conversation is stored.
    case extend(MessageRecord)
    /// Adds a page of history, oldest message first. It is the newest page, or the page that ends at `before`. The page
    /// is kept only if it leaves no gap to what is stored.
    case page([MessageRecord], before: UInt64?, isMainLine: Bool = false)
    /// Replaces older stored copies of these messages. Messages that are not stored yet are not added.
    case correct([MessageRecord])
    case accepted(OperationRecord, of: MessagePlace, seq: UInt64, sentAt: Double)
    case remove(ConversationID, ClosedRange<UInt64>)
    /// Removes the name and the avatar from the conversation's events before the given one.
    case replaceNames(by: MessagePlace)
    case forgetConversations
    case forgetAll

    /// Whether this write adds messages that can be fetched from a node again.
    var addsCopies: Bool {
        switch self {
        case .add, .extend, .page: true
        default: false
        }
    }
}

/// A device's SQLite file. It has the last messages of each conversation, without gaps. The oldest part of those may
/// lack the replies in threads, and have only the *main line*, which is the part of the conversation outside threads.
struct ChatStore: Sendable {
    struct Contents {
        var account = AccountRecord()
        var conversations: [ConversationRecord] = []
        var people: [PersonRecord] = []
        var pending: [PendingRecord] = []
    }

    static let keptMessages = 100
    private static let version = 2

    private let queue: DatabaseQueue

    /// - Parameter path: the path of the file, or nil to keep everything in memory.
    init(path: String?) throws {
        var configuration = Configuration()
        configuration.busyMode = .timeout(5)
        // SQLite overwrites deleted rows, so that their contents do not stay in the file.
        configuration.prepareDatabase { try $0.execute(sql: "PRAGMA secure_delete = ON") }
        if let path {
            let folder = URL(fileURLWithPath: path).deletingLastPathComponent()
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            // The file contains a token, so only its owner may read it. SQLite gives the journal the same mode.
            let file = open(path, O_WRONLY | O_CREAT | O_EXCL, 0o600)
            if file >= 0 { close(file) }
        }
        queue = try DatabaseQueue(path: path ?? ":memory:", configuration: configuration)
        try queue.write(Self.prepare)
    }

    /// Makes the tables, or brings those of an earlier version up to date.
    private static func prepare(_ db: Database) throws {
        let version = try Int.fetchOne(db, sql: "PRAGMA user_version") ?? 0
        let isKnown = try (1...Self.version).contains(version) && db.tableExists("records")
        if isKnown, version == Self.version { return }
        if !isKnown {
            guard try Int.fetchOne(db, sql: "SELECT count(*) FROM sqlite_master") == 0 else {
                throw DatabaseError(message: "it belongs to another program, or to a newer version of this one")
            }
            try db.execute(
                sql: """
                    CREATE TABLE records (kind TEXT, key TEXT, json BLOB NOT NULL, PRIMARY KEY (kind, key));
                    CREATE TABLE messages (
                        conversation TEXT, seq INTEGER, expires_at REAL, json BLOB NOT NULL,
                        PRIMARY KEY (conversation, seq));
                    CREATE INDEX expiring ON messages (expires_at) WHERE expires_at IS NOT NULL
                    """)
        }
        try db.execute(
            sql: """
                ALTER TABLE messages ADD COLUMN in_main INTEGER NOT NULL DEFAULT 1;
                CREATE TABLE replies_from (conversation TEXT PRIMARY KEY, seq INTEGER NOT NULL);
                PRAGMA user_version = \(Self.version)
                """)
    }

    func contents() async throws -> Contents {
        try await queue.read { db in
            func all<Value: Decodable>(_ kind: String) throws -> [Value] {
                try Self.fetch(db, "SELECT json FROM records WHERE kind = ?", [kind])
            }
            return try Contents(
                account: (all("account") as [AccountRecord]).first ?? AccountRecord(),
                conversations: all("conversation"),
                people: all("person"), pending: all("pending"))
        }
    }

    /// Returns all stored messages of a conversation, oldest first.
    func messages(in id: ConversationID) async throws -> [MessageRecord] {
        try await queue.read {
            try Self.fetch($0, "SELECT json FROM messages WHERE conversation = ? ORDER BY seq", ["\(id)"])
        }
    }

    /// Returns the last messages of the conversation, its main line or one thread, as far back as they are stored
    /// without gaps. The oldest message is first.
    func messages(in id: ConversationID, line: MessageLine) async throws -> [MessageRecord] {
        try await queue.read { db in
            let start = try Int64.fetchOne(
                db, sql: "SELECT seq FROM replies_from WHERE conversation = ?", arguments: ["\(id)"])
            let sql = "SELECT json FROM messages WHERE conversation = ? AND seq >= ? ORDER BY seq"
            let stored: [MessageRecord] = try Self.fetch(db, sql, ["\(id)", line == .main ? 0 : start ?? 0])
            return stored.filter { line.has($0) }
        }
    }

    /// Performs the writes in one transaction, and erases the messages that have expired. Returns the time at which the
    /// next stored message expires.
    ///
    /// If the disk is full, old messages are removed to make room. If that is not enough, the new messages are left out
    /// too.
    @discardableResult
    func write(_ writes: [StoreWrite], now: Double) async throws -> Double? {
        repeat {
            do {
                return try await commit(writes, now: now)
            } catch let error as DatabaseError where error.resultCode == .SQLITE_FULL {
                continue
            }
        } while try await removeOldCopies()
        return try await commit(writes.filter { !$0.addsCopies }, now: now)
    }

    /// Lets the file grow by at most `pages` pages, which imitates a disk that is nearly full.
    func limitGrowth(toPages pages: Int) async throws {
        try await queue.writeWithoutTransaction { db in
            let used = try Int.fetchOne(db, sql: "PRAGMA page_count") ?? 0
            try db.execute(sql: "PRAGMA max_page_count = \(used + pages)")
        }
    }

    /// Removes up to a quarter of the messages, and returns whether there were any. It begins with the conversation
    /// that was written longest ago, and there with the oldest message, so that no gap appears.
    private func removeOldCopies() async throws -> Bool {
        let stored = try await queue.read { try Int.fetchOne($0, sql: "SELECT count(*) FROM messages") ?? 0 }
        guard stored > 0 else { return false }
        let sql = """
            DELETE FROM messages WHERE rowid IN (
                SELECT messages.rowid FROM messages
                JOIN (SELECT conversation, max(rowid) AS written FROM messages GROUP BY conversation)
                USING (conversation) ORDER BY written, seq LIMIT ?)
            """
        var count = (stored + 3) / 4
        while true {
            do {
                try await queue.write { [count] in try $0.execute(sql: sql, arguments: [count]) }
                return true
            } catch let error as DatabaseError where error.resultCode == .SQLITE_FULL && count > 1 {
                // SQLite's journal needs room for the pages that a deletion changes.
                count /= 2
            }
        }
    }

    private func commit(_ writes: [StoreWrite], now: Double) async throws -> Double? {
        try await queue.write { db in
            // Only the last write of each conversation's record is performed, because these are the largest records.
            var last: [ConversationID: Int] = [:]
            for case (let place, .conversation(let record)) in writes.enumerated() { last[record.id] = place }
            for (place, write) in writes.enumerated() {
                if case .conversation(let record) = write, last[record.id] != place { continue }
                try Self.perform(write, db)
            }
            let due: [MessageRecord] = try Self.fetch(db, "SELECT json FROM messages WHERE expires_at <= ?", [now])
            for message in due { try Self.put(message.erased(at: now), db) }
            return try Double.fetchOne(db, sql: "SELECT min(expires_at) FROM messages WHERE expires_at IS NOT NULL")
        }
    }

    private static func perform(_ write: StoreWrite, _ db: Database) throws {
        func keep(_ kind: String, _ key: String, _ value: some Encodable) throws {
            let json = try JSONEncoder().encode(value)
            try db.execute(sql: "REPLACE INTO records VALUES (?, ?, ?)", arguments: [kind, key, json])
        }
        switch write {
        case .account(let account): try keep("account", "", account)
        case .conversation(let record): try keep("conversation", "\(record.id)", record)
        case .person(let person): try keep("person", "\(person.id)", person)
        case .pending(let record): try keep("pending", "\(record.operation.id)", record)
        case .answered(let id):
            try db.execute(sql: "DELETE FROM records WHERE kind = 'pending' AND key = ?", arguments: ["\(id)"])
        case .add(let message):
            if try message.seq >= first(in: message.conversation, db) ?? 0 { try add([message], db) }
        case .extend(let message):
            if try message.seq >= first(in: message.conversation, db) ?? .max { try add([message], db) }
        case .page(let page, let before, let isMainLine): try add(page: page, before: before, isMainLine, db)
        case .correct(let page):
            for told in page {
                if let held = try message(at: told.place, db), held != told { try put(held.newer(told), db) }
            }
        case .accepted(let operation, let place, let seq, let sentAt):
            if let held = try message(at: place, db) {
                try put(held.showing(operation, acceptedAs: seq, at: sentAt), db)
            }
        case .remove(let id, let seqs):
            try db.execute(
                sql: "DELETE FROM messages WHERE conversation = ? AND seq BETWEEN ? AND ?",
                arguments: ["\(id)", Int64(clamping: seqs.lowerBound), Int64(clamping: seqs.upperBound)])
        case .replaceNames(let place):
            let sql = "SELECT json FROM messages WHERE conversation = ?"
            let stored: [MessageRecord] = try fetch(db, sql, ["\(place.conversation)"])
            for copy in stored.compactMap({ $0.replaced(by: place.seq) }) { try put(copy, db) }
        case .forgetConversations:
            try db.execute(sql: "DELETE FROM messages; DELETE FROM replies_from")
            try db.execute(sql: "DELETE FROM records WHERE kind IN ('conversation', 'person')")
        case .forgetAll: try db.execute(sql: "DELETE FROM messages; DELETE FROM replies_from; DELETE FROM records")
        }
    }

    private static func add(_ messages: [MessageRecord], _ db: Database) throws {
        guard let id = messages.first?.conversation else { return }
        for told in messages { try put(message(at: told.place, db)?.newer(told) ?? told, db) }
        try trim(id, db)
    }

    private static func add(page: [MessageRecord], before: UInt64?, _ isMainLine: Bool, _ db: Database) throws {
        guard let oldest = page.first, let newest = page.last else { return }
        let id = oldest.conversation
        let start: UInt64 = try first(in: id, db) ?? .max
        // The page must connect to the stored messages. Those may begin with replies in threads, which a page of the
        // main line lacks.
        if let before, !(isMainLine ? start <= before && oldest.seq < start : start == before) { return }
        if isMainLine, oldest.seq < start { try lackReplies(before: min(start, before ?? newest.seq + 1), in: id, db) }
        if before == nil, oldest.seq > 0 { try perform(.remove(id, 0...oldest.seq - 1), db) }
        try add(page, db)
    }

    /// Keeps the last `keptMessages` messages, and as many of the main line, so that replies in threads do not crowd
    /// out the main line.
    private static func trim(_ id: ConversationID, _ db: Database) throws {
        func newestToRemove(where condition: String) throws -> Int64? {
            let sql = "SELECT seq FROM messages WHERE conversation = ? AND \(condition) ORDER BY seq DESC"
            return try Int64.fetchOne(db, sql: sql + " LIMIT 1 OFFSET ?", arguments: ["\(id)", keptMessages])
        }
        guard let cut = try newestToRemove(where: "1") else { return }
        if let end = try newestToRemove(where: "in_main") { try perform(.remove(id, 0...UInt64(clamping: end)), db) }
        try db.execute(
            sql: "DELETE FROM messages WHERE conversation = ? AND seq <= ? AND NOT in_main", arguments: ["\(id)", cut])
        if db.changesCount > 0 { try lackReplies(before: UInt64(clamping: cut) + 1, in: id, db) }
    }

    /// Records that replies in threads may be missing from the store before `seq`.
    private static func lackReplies(before seq: UInt64, in id: ConversationID, _ db: Database) throws {
        try db.execute(
            sql:
                "INSERT INTO replies_from VALUES (?, ?) ON CONFLICT (conversation) DO UPDATE SET seq = max(seq, excluded.seq)",
            arguments: ["\(id)", Int64(clamping: seq)])
    }

    private static func put(_ message: MessageRecord, _ db: Database) throws {
        let json = try JSONEncoder().encode(message)
        let end = message.isDeleted ? nil : message.expiresAt
        try db.execute(
            sql: "REPLACE INTO messages VALUES (?, ?, ?, ?, ?)",
            arguments: ["\(message.conversation)", Int64(clamping: message.seq), end, json, message.isInMain])
    }

    private static func first(in id: ConversationID, _ db: Database) throws -> UInt64? {
        try UInt64.fetchOne(db, sql: "SELECT min(seq) FROM messages WHERE conversation = ?", arguments: ["\(id)"])
    }

    private static func message(at place: MessagePlace, _ db: Database) throws -> MessageRecord? {
        let sql = "SELECT json FROM messages WHERE conversation = ? AND seq = ?"
        let found: [MessageRecord] = try fetch(db, sql, ["\(place.conversation)", Int64(clamping: place.seq)])
        return found.first
    }

    private static func fetch<Value: Decodable>(_ db: Database, _ sql: String, _ arguments: StatementArguments) throws
        -> [Value]
    {
        try Data.fetchAll(db, sql: sql, arguments: arguments).map { try JSONDecoder().decode(Value.self, from: $0) }
    }
}
