import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

extension SQLiteStore {
    package func page(_ query: MessageQuery) throws(StoreError) -> MessagePage {
        guard query.limit > 0 && query.after < query.before else { return MessagePage() }
        return try readSnapshot { db in
            let id = ConversationKey(partition: query.partition, id: query.conversation)
            guard let key = try keys.key(id, db) else { return MessagePage() }
            return try MessageReader(db, query.partition, query.conversation, key).page(query)
        }
    }

    package func lastSeq(
        partition: PartitionID, conversation: ConversationID, sentBefore stamp: Int64
    ) throws(StoreError) -> UInt64 {
        try readSnapshot { db in
            guard let key = try keys.key(ConversationKey(partition: partition, id: conversation), db) else { return 0 }
            return try SeqSearch(db, partition, key).last { $0.sentAt < stamp }
        }
    }
}

extension SendCommand {
    /// Decodes the log row whose columns start at `first`. They are NULL if the row is missing.
    init(_ row: Row, position: LogPosition, first: Int) throws(StoreError) {
        guard !row.isNull(first) else { throw LogRow.missing(position) }
        guard let send = try LogRow.read(row, position: position, first: first).stamped?.command.sending else {
            throw .internalError("partition \(position.partition), index \(position.index): the entry is not a message")
        }
        self = send
    }
}

/// Searches a conversation's rows in `messages`, where a later seq has a later time and no lower number.
struct SeqSearch {
    struct Entry {
        /// The index of its log entry.
        var index: UInt64
        var sentAt: Int64
        var number: UInt64
        var isMessage: Bool

        /// How many messages there were before this event.
        var messagesBefore: UInt64 { number - (isMessage && number > 0 ? 1 : 0) }

        /// - Parameter row: a checked row of `messages`.
        init(_ row: Row) throws {
            index = try row.bits(2)
            sentAt = try row.integer(3)
            number = try row.bits(5)
            isMessage = try row.bits(6) == 0
        }
    }

    /// SQLite takes a minimum or maximum from the index only if it stands alone in its query.
    static let boundsColumns: String = """
        (SELECT min(seq) FROM messages WHERE conversation = ?1),
        (SELECT max(seq) FROM messages WHERE conversation = ?1)
        """
    private static let selectBounds: String = "SELECT " + boundsColumns

    private let db: Database
    private let partition: PartitionID
    private let key: Int64

    init(_ db: Database, _ partition: PartitionID, _ key: Int64) {
        self.db = db
        self.partition = partition
        self.key = key
    }

    /// The lowest and highest seq; nil if there are no messages.
    func bounds() throws -> ClosedRange<UInt64>? {
        try db.rows(Self.selectBounds, key).next().flatMap(Self.uncheckedBounds).map(checked)
    }

    /// Reads `boundsColumns`, which no checksum covers. Returns nil if there are no messages.
    static func uncheckedBounds(in row: Row) -> (low: UInt64, high: UInt64)? {
        row.isNull(0) || row.isNull(1) ? nil : ((try? row.bits(0)) ?? 0, (try? row.bits(1)) ?? 0)
    }

    func checked(low: UInt64, high: UInt64) throws -> ClosedRange<UInt64> {
        guard 0 < low, low <= high else { throw try verdict(on: "seqs from \(low) to \(high)") }
        return low...high
    }

    /// Bisects for the last seq that satisfies `isBefore`, which must hold for a prefix of the rows.
    func last(_ isBefore: (Entry) -> Bool) throws -> UInt64 {
        guard let bounds = try bounds() else { return 0 }
        var low = bounds.lowerBound - 1
        var high = bounds.upperBound
        while low < high {
            let middle = high - (high - low) / 2
            if isBefore(try row(middle)) { low = middle } else { high = middle - 1 }
        }
        // Removed messages count as "before".
        return low
    }

    /// How many messages there were before the event of this seq.
    func before(_ seq: UInt64) throws -> UInt64 { try row(seq).messagesBefore }

    func row(_ seq: UInt64) throws -> Entry {
        guard let row = try db.row(.messages, of: partition, key: key, seq) else {
            throw try verdict(on: "seq \(seq) is not found")
        }
        return try Entry(row)
    }

    /// Chooses the error for an impossible read result. It counts as damage only if the conversation's rows prove it,
    /// by a wrong checksum or a gap.
    func verdict(on finding: String) throws -> StoreError {
        let table = CheckedTable.messages
        let rows = try db.rows(table.select("conversation = ? ORDER BY seq"), key)
        var next: UInt64?
        while let row = try rows.next() {
            try row.check(table, of: partition)
            let seq = try row.bits(1)
            if let next, seq != next {
                return .damagedState(partition, "partition \(partition), \(table.name): seq \(next) is missing")
            }
            next = seq &+ 1
        }
        return .internalError("partition \(partition), \(table.name): \(finding)")
    }
}
