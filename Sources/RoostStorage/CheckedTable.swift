import Foundation
import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The tables beside the log, whose rows end with a CRC-32C of the other columns, in the order given here. The primary key
/// comes first. The numbers seed the checksums, so they never change.
enum CheckedTable: UInt64, CaseIterable, Sendable {
    case facts = 1
    case hardState = 2
    case applied = 3
    case accounts = 4
    case devices = 5
    case signingKeys = 6
    case apiKeys = 7
    case conversationKeys = 8
    case conversations = 9
    case members = 10
    case cursors = 11
    case messages = 12
    case messageChanges = 13
    case reactions = 14
    case mentions = 15
    case expiring = 16
    case pushMarks = 17
    case messageIDs = 18
    case calls = 19
    case commits = 20
    case feeds = 21
    case ring = 22
    case names = 23
    case reports = 24
    case receiptsHidden = 25
    case files = 26
    case pushSetup = 27
    case sendOrders = 28
    case memberships = 29
    case quotas = 30
    case totals = 31

    var name: String { layout.name }
    var columns: [String] { layout.columns }
    /// The number of columns in the primary key.
    var keyCount: Int { layout.keys }
    /// Whether the first column is a conversation's key rather than a partition.
    var isByConversation: Bool { (Self.conversations.rawValue...Self.messageIDs.rawValue).contains(rawValue) }

    private var layout: (name: String, keys: Int, columns: [String]) {
        switch self {
        case .facts: ("facts", 1, ["id", "store", "epoch", "promised", "founded", "ring", "given_back", "joins_only"])
        case .hardState: ("hard_state", 1, ["partition", "term", "vote_node", "vote_store"])
        case .applied: ("applied", 1, ["partition", "idx", "last_stamp"])
        case .accounts: ("accounts", 2, ["partition", "user", "record", "needs_cleanup"])
        case .memberships: ("memberships", 3, ["partition", "user", "id"])
        case .quotas: ("quotas", 2, ["partition", "user", "conversations", "members"])
        case .totals: ("totals", 1, ["partition", "accounts", "conversations", "last_sent_at"])
        case .files: ("files", 2, ["partition", "id", "record"])
        case .names: ("names", 3, ["partition", "key", "user"])
        case .devices:
            ("devices", 3, ["partition", "user", "device", "start_at", "created_at", "seen_at", "tokens", "push"])
        case .signingKeys: ("signing_keys", 2, ["partition", "id", "secret", "created_at", "active_at"])
        case .apiKeys: ("api_keys", 1, ["partition", "list"])
        case .conversationKeys: ("conversation_keys", 1, ["key", "partition", "id"])
        case .conversations:
            (
                "conversations", 1,
                [
                    "conversation", "type", "name", "avatar", "created_at", "creator", "parameters_hash", "floor",
                    "id_floor", "mark_seq", "mark_at", "ttl",
                ]
            )
        case .members: ("members", 2, ["conversation", "user", "role", "ranges", "has_written", "settings"])
        case .cursors: ("cursors", 3, ["conversation", "user", "device", "seq"])
        case .pushSetup: ("push_setup", 1, ["partition", "key", "is_on"])
        case .pushMarks: ("push_marks", 3, ["conversation", "user", "device", "settled", "shown", "cleared"])
        case .sendOrders: ("send_orders", 3, ["partition", "id", "session", "run", "counter", "idx"])
        case .messages:
            (
                "messages", 2,
                ["conversation", "seq", "idx", "sent_at", "content_hash", "number", "target", "last_message_at"]
            )
        case .messageChanges: ("message_changes", 3, ["conversation", "target", "kind", "seq", "value"])
        case .reactions: ("reactions", 3, ["conversation", "target", "user", "emoji"])
        case .mentions: ("mentions", 3, ["conversation", "user", "seq"])
        case .expiring: ("expiring", 2, ["conversation", "seq", "partition", "expires_at", "sender"])
        case .messageIDs: ("message_ids", 3, ["conversation", "bucket", "last_seq", "ids"])
        case .calls: ("calls", 4, ["partition", "node", "store", "id", "oldest", "answer", "idx"])
        case .commits: ("commits", 1, ["id", "number"])
        case .feeds: ("feeds", 2, ["partition", "name", "idx", "pause_reason"])
        case .ring: ("ring", 1, ["partition", "ring"])
        case .receiptsHidden: ("receipts_hidden", 2, ["partition", "user"])
        case .reports:
            ("reports", 4, ["partition", "conversation", "seq", "reporter", "reason", "reported_at"])
        }
    }

    /// Its columns and the checksum, for a SELECT.
    func selected(as alias: String) -> String { (columns + ["crc"]).map { "\(alias).\($0)" }.joined(separator: ", ") }

    func select(_ condition: String) -> String { "SELECT \(selected(as: "t")) FROM \(name) t WHERE \(condition)" }

    /// Built once, because the statement cache is keyed by SQL text.
    var insert: String { Self.inserts[Int(rawValue) - 1] }

    private static let inserts: [String] = allCases.map { table in
        let marks = Array(repeating: "?", count: table.columns.count + 1).joined(separator: ", ")
        let columns = (table.columns + ["crc"]).joined(separator: ", ")
        return "INSERT OR REPLACE INTO \(table.name) (\(columns)) VALUES (\(marks))"
    }
}

/// A row's checksum, built column by column. It covers each column's type too.
struct RowChecksum {
    private var crc = CRC32C()

    init(_ table: CheckedTable) { crc.add(table.rawValue) }

    var value: Int64 { Int64(crc.value) }

    mutating func add(_ integer: Int64) { crc.add(UInt64(bitPattern: integer)) }
    mutating func addNull() { crc.add(UInt64(1) << 63) }

    mutating func add(text: String) {
        var text = text
        text.withUTF8 { add($0.count, tag: 1, UnsafeRawBufferPointer($0)) }
    }

    mutating func add(blob: UnsafeRawBufferPointer) { add(blob.count, tag: 2, blob) }

    mutating func add(_ value: Row.Value) {
        switch value {
        case .null: addNull()
        case .integer(let integer): add(integer)
        case .text(let bytes): add(bytes.count, tag: 1, bytes)
        case .blob(let bytes): add(blob: bytes)
        // No column holds a real number, so this is damage.
        case .real: add(0, tag: 3, .init(start: nil, count: 0))
        }
    }

    private mutating func add(_ count: Int, tag: UInt64, _ bytes: UnsafeRawBufferPointer) {
        crc.add(UInt64(count) | tag << 60)
        crc.add(bytes)
    }
}

extension Row {
    /// Whether the checksum matches. The table's columns start at `first`.
    func isWhole(_ table: CheckedTable, first: Int = 0) -> Bool {
        var checksum = RowChecksum(table)
        let end = first + table.columns.count
        for column in first..<end { checksum.add(self[column]) }
        guard case .integer(let crc) = self[end] else { return false }
        return crc == checksum.value
    }

    /// Throws `.damagedState` if the checksum does not match.
    func check(_ table: CheckedTable, of partition: PartitionID, first: Int = 0) throws(StoreError) {
        guard !isWhole(table, first: first) else { return }
        throw .damagedState(partition, "partition \(partition), \(table.name): a row's checksum does not match")
    }
}
