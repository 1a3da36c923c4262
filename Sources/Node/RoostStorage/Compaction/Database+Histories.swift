import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore

/// Stores what a node needs when a partition's log has forked into two histories, as it can after old copies of data
/// directories were put back (docs/internals/decisions/0043-two-histories.md).
///
/// The Raft terms of the entries up to a log's *base* (the index up to which it is compacted) tell the histories apart.
/// The table `set_aside` lists the replicas that hold the losing history, which are stopped but kept.
extension Database {
    /// Stores the terms of a base. If the base comes without terms, the stored terms are kept, because they still
    /// describe it unless a new term has begun.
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

    /// Returns the stored terms, or an empty list if their row is damaged. That is safe, because with fewer terms a
    /// node merely detects fewer forks.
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
        let cursor = try rows("SELECT partition FROM set_aside ORDER BY partition")
        while let row = try cursor.next() { partitions.append(PartitionID(UInt16(clamping: try row.integer(0)))) }
        return partitions
    }
}
