import GRDB
import NIOCore
package import RoostChat
internal import RoostCore

extension SQLiteStore {
    package func scrub(_ place: ScrubPlace, limit: Int, maxBytes: Int) throws(StoreError) -> ScrubStep {
        try readSnapshot { db in
            guard let table = CheckedTable.all.first(where: { $0.number == place.table }) else {
                return try Self.scrubLog(after: place, limit, maxBytes, db)
            }
            return try Self.scrub(table, after: place, limit, db)
        }
    }

    package func size() throws(StoreError) -> UInt64 {
        try read { db in
            let pages = try Int64.fetchOne(db.cachedStatement(sql: "PRAGMA page_count")) ?? 0
            let bytes = try Int64.fetchOne(db.cachedStatement(sql: "PRAGMA page_size")) ?? 0
            return UInt64(max(0, pages)) * UInt64(max(0, bytes))
        }
    }

    /// Within a partition the indices follow one another without a gap, from its base on.
    private static func scrubLog(
        after place: ScrubPlace, _ limit: Int, _ maxBytes: Int, _ db: Database
    ) throws -> ScrubStep {
        var last: Int64 = 0
        if case .integer(let row)? = place.key.first { last = row }
        let rows = try db.rows(LogRow.selectIndexed, last + 1, Int64.max)
        var step = ScrubStep()
        var bytes = 0
        var base: UInt64 = 0
        while step.rows < limit, bytes < maxBytes, let row = try rows.next() {
            let position = LogPosition(rowID: try row.integer(LogRow.columnCount))
            let before = LogPosition(rowID: last)
            let first = position.partition == before.partition ? before.index + 1 : 1
            if step.rows == 0 || position.partition != before.partition {
                // If it is damaged, gaps mean nothing. The scrub of its table reports that.
                base = (try? db.base(of: position.partition).index) ?? LogPosition.maxIndex
            }
            // Report only the start of a wide gap. The next pass finds the rest.
            for index in (first..<max(first, position.index)).clamped(to: base + 1..<UInt64.max).prefix(limit) {
                step.entries.append(LogDamage(position.partition, index, .missing))
            }
            do throws(StoreError) {
                bytes += try LogRow.read(row, position: position).payload.readableBytes
            } catch {
                guard case .damagedEntry(let damage) = error else { throw error }
                step.entries.append(damage)
            }
            step.rows += 1
            last = position.rowID
        }
        if step.rows < limit, bytes < maxBytes {
            // Move on now: on a busy node, the next step would find new rows again.
            try scrubUnindexed(into: &step, db)
            step.next = ScrubPlace(table: 1)
        } else {
            step.next = ScrubPlace(table: 0, key: [.integer(last)])
        }
        return step
    }

    /// They are few, so one step checks them all.
    private static func scrubUnindexed(into step: inout ScrubStep, _ db: Database) throws {
        let rows = try LogRow.unindexed(db)
        while let row = try rows.next() {
            step.rows += 1
            guard let position = try? LogPosition(rowID: row.integer(0)) else { continue }
            if (try? LogRow.read(row, position: position)) == nil {
                step.entries.append(LogDamage(position.partition, position.index, .checksum))
            }
        }
    }

    private static func scrub(
        _ table: CheckedTable, after place: ScrubPlace, _ limit: Int, _ db: Database
    ) throws -> ScrubStep {
        let keys = table.columns.prefix(table.keyCount).joined(separator: ", ")
        let marks = Array(repeating: "?", count: table.keyCount).joined(separator: ", ")
        let condition = place.key.isEmpty ? "" : "WHERE (\(keys)) > (\(marks))"
        var statement = try BoundStatement(
            db, "SELECT \(table.selected(as: "t")) FROM \(table.name) t \(condition) ORDER BY \(keys) LIMIT ?")
        statement.reset()
        for key in place.key {
            switch key {
            case .integer(let value): try statement.bind(value)
            case .text(let text): try statement.bind(text)
            case .blob(let bytes): try statement.bind(ByteBuffer(bytes: bytes))
            }
        }
        try statement.bind(Int64(limit))
        let rows = try statement.rows()
        var step = ScrubStep()
        var last: [ScrubPlace.Key] = []
        while let row = try rows.next() {
            step.rows += 1
            last = (0..<table.keyCount).map { key(row[$0]) }
            if !row.isWhole(table) {
                try note(row, of: table, in: &step, db)
            } else if let lost = try lostEntry(of: row, in: table, db) {
                step.entries.append(lost)
            }
        }
        let following = CheckedTable.all.first { $0.number > table.number }.map { ScrubPlace(table: $0.number) }
        step.next = step.rows < limit ? following : ScrubPlace(table: table.number, key: last)
        return step
    }

    private static let keepingRows = Features.rows.compactMap { $0 as? any EntryKeepingRow.Type }

    /// Up to the base, only the row that points to an entry shows that it must be there.
    private static func lostEntry(of row: Row, in table: CheckedTable, _ db: Database) throws -> LogDamage? {
        let owner: Int64?
        let index: UInt64?
        if table == .messages {
            owner = try db.firstInteger("SELECT partition FROM conversation_keys WHERE key = ?", row.integer(0))
            index = try row.bits(2)
        } else if let kind = keepingRows.first(where: { $0.table == table }) {
            (owner, index) = (try row.integer(0), try kind.init(columns: row).keptEntry)
        } else {
            return nil
        }
        guard let index, let partition = owner.flatMap({ UInt16(exactly: $0) }).map({ PartitionID($0) }),
            try db.firstInteger("SELECT 1 FROM log_index WHERE position = ?", LogPosition(partition, index)) == nil,
            let base = try? db.base(of: partition), index <= base.index,
            (try? db.hasState(of: partition, at: base)) == true
        else { return nil }
        return LogDamage(partition, index, .missing)
    }

    private static func key(_ value: Row.Value) -> ScrubPlace.Key {
        switch value {
        case .text(let bytes): .text(String(decoding: bytes, as: UTF8.self))
        case .blob(let bytes): .blob([UInt8](bytes))
        case .integer(let integer): .integer(integer)
        case .null, .real: .integer(0)
        }
    }

    private static func note(_ row: Row, of table: CheckedTable, in step: inout ScrubStep, _ db: Database) throws {
        let first = try? row.integer(0)
        switch table {
        case .facts: step.isIdentityDamaged = true
        // It is soon written again.
        case .commits: break
        case .hardState, .bases:
            if let id = first.flatMap({ UInt16(exactly: $0) }) { step.hardStates.append(PartitionID(id)) }
        default:
            var partition: Int64?
            if table == .conversationKeys {
                partition = try? row.integer(1)
            } else if table.isByConversation, let first {
                let sql = "SELECT partition FROM conversation_keys WHERE key = ?"
                partition = try Int64.fetchOne(db, sql: sql, arguments: [first])
            } else {
                partition = first
            }
            let id = partition.flatMap { UInt16(exactly: $0) }.map { PartitionID($0) }
            let whose = id.map { "partition \($0), " } ?? ""
            step.states.append((id, "\(whose)\(table.name): a row's checksum does not match"))
        }
    }
}
