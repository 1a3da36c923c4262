import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// What a node stores to tell two histories apart, and to keep the one that has lost: see decision 0043.
extension Database {
    /// A base without terms leaves the stored ones, which still fit it unless a new term has begun.
    func writeTerms(of base: RaftBase, _ partition: PartitionID) throws {
        guard !base.terms.isEmpty else { return }
        var blob = ByteBuffer()
        blob.writeArray(base.terms)
        blob.writeInteger(Self.checksum(of: base.terms))
        try run("INSERT OR REPLACE INTO base_terms VALUES (?, ?)", partition, blob)
    }

    func deleteTerms(of partition: PartitionID) throws {
        try run("DELETE FROM base_terms WHERE partition = ?", partition)
    }

    /// Empty if the row is damaged, because a log that remembers fewer terms only detects less.
    func terms(of partition: PartitionID) throws -> [RaftTermRun] {
        guard let row = try rows("SELECT terms FROM base_terms WHERE partition = ?", partition).next(),
            var blob = try? row.buffer(0), let terms = try? blob.readArray(of: RaftTermRun.self),
            blob.readInteger(as: UInt32.self) == Self.checksum(of: terms)
        else { return [] }
        return terms
    }

    private static func checksum(of terms: [RaftTermRun]) -> UInt32 {
        var crc = CRC32C()
        for run in terms {
            crc.add(run.firstIndex)
            crc.add(run.term)
        }
        return crc.value
    }

    func writeSetAside(_ partitions: [PartitionID]) throws {
        try run("DELETE FROM set_aside")
        for partition in partitions { try run("INSERT INTO set_aside VALUES (?)", partition) }
    }

    func setAside() throws -> [PartitionID] {
        var partitions: [PartitionID] = []
        let cursor: RowCursor = try rows("SELECT partition FROM set_aside ORDER BY partition")
        while let row = try cursor.next() { partitions.append(PartitionID(UInt16(clamping: try row.integer(0)))) }
        return partitions
    }
}
