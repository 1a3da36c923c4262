import Foundation
import NIOCore
import RoostCore
import RoostModel
import Synchronization
import Testing

@testable import RoostChat
@testable import RoostStorage

@Suite struct SnapshotTests {
    private let partition = ApplyingReplica.partition

    private func replica(messages: UInt64, on store: SQLiteStore? = nil) throws -> ApplyingReplica {
        var replica = try store.map(ApplyingReplica.init) ?? ApplyingReplica()
        for id in UInt64(0)..<5 { replica.apply(.create(conversation(id))) }
        for number in 1...messages { replica.apply(.text(number, to: conversation(number % 5))) }
        try replica.flush()
        return replica
    }

    /// Backups hold these bytes. If the tables' columns change, raise the format and keep reading this one.
    @Test func theFormatIsFrozen() throws {
        let piece = SnapshotPiece(items: [
            .row(
                ReactionChange.table,
                [.uuid(conversation(1).uuid), .integer(300), .blob(ByteBuffer(bytes: [7])), .text("x")]),
            .row(FeedCursor.table, [.text(""), .integer(0), .blob(nil)]), .entry(entry(2, "b")),
        ])
        let hex = piece.encoded.hexDump(format: .compact)
        #expect(hex == "010e04000000000000cccc000000000000000101ac020301070201781502000100000002010001623986587f")
        #expect(try SnapshotPiece.decoded(piece.encoded) == piece)
        let columns = CheckedTable.inSnapshots.filter { $0.number <= 61 }.map { "\($0.number):\($0.columns.count)" }
        let frozen = """
            4:4 5:8 6:5 7:2 9:12 10:6 11:4 12:8 13:5 14:4 15:3 16:5 17:6 18:4 19:7 21:4 22:2 24:6 25:2 26:3 27:3 28:6 \
            29:3 30:4 31:4 34:3 \
            40:3 41:3 42:2 43:3 44:3 45:3 46:6 47:2 48:4 \
            49:4 50:8 51:5 52:4 55:2 56:4 60:4 61:4
            """
        #expect(columns.joined(separator: " ") == frozen)
    }

    @Test func aDamagedPieceIsRefused() throws {
        var replica = try replica(messages: 1)
        let piece = try #require(try replica.snapshot().pieces.last)
        for place in 0..<piece.readableBytes {
            var bytes = Array(buffer: piece)
            bytes[place] ^= 4
            #expect(throws: PeerCodecError.self) { try SnapshotPiece.decoded(ByteBuffer(bytes: bytes)) }
            #expect(throws: PeerCodecError.self) { try SnapshotPiece.decoded(ByteBuffer(bytes: bytes[..<place])) }
        }
    }

    @Test func piecesAreBoundedAndMostOutlastAChange() throws {
        var replica = try replica(messages: 300)
        let former = try replica.snapshot().pieces
        for command in Command.removal(through: 3, in: conversation(1)) { replica.apply(command) }
        for id in UInt64(0)..<5 { replica.apply(.text(1_000 + id, to: conversation(id))) }
        let pieces = try replica.snapshot().pieces
        #expect(pieces.allSatisfy { $0.readableBytes < ApplyingReplica.options.pieceBytes + 600 })
        #expect(pieces.count(where: former.contains) > pieces.count * 3 / 4)
    }

    @Test func aSnapshotIsExactAndLeavesNoFile() throws {
        let directory = try TemporaryDirectory()
        var replica = try replica(
            messages: 20, on: SQLiteStore(directory: directory.path, options: ApplyingReplica.options))
        let files = try FileManager.default.contentsOfDirectory(atPath: directory.path).sorted()
        let (header, pieces) = try replica.snapshot()
        for command in Command.removal(through: 4, in: conversation(1)) { replica.apply(command) }
        try replica.compact()
        #expect(try (0...header.pieces).map { try replica.store.snapshotPiece($0, of: header) } == pieces + [nil])
        #expect(try FileManager.default.contentsOfDirectory(atPath: directory.path).sorted() == files)
    }

    private final class Clock: Sendable { let seconds = Atomic<Int64>(0) }

    @Test func aCopyThatFoundNoRoomIsNotTriedAgainAtOnce() throws {
        let (directory, clock) = (try TemporaryDirectory(), Clock())
        var options = ApplyingReplica.options
        options.wall = { clock.seconds.load(ordering: .relaxed) * 1_000_000 }
        let store = try replica(messages: 1, on: SQLiteStore(directory: directory.path, options: options)).store
        try FileManager.default.createDirectory(
            atPath: directory.path("roost.spool"), withIntermediateDirectories: false)
        #expect(throws: StoreError.self) { try store.openSnapshot(of: partition, from: 0) }
        try FileManager.default.removeItem(atPath: directory.path("roost.spool"))
        #expect(throws: StoreError.self) { try store.openSnapshot(of: partition, from: 0) }
        clock.seconds.store(30, ordering: .relaxed)
        #expect(try store.openSnapshot(of: partition, from: 0) != nil)
    }

    /// A store on this clock, and a function that changes its partition and opens a new snapshot of it.
    private func snapshots(on clock: Clock) throws -> (store: SQLiteStore, open: () throws -> SnapshotHeader?) {
        var options = ApplyingReplica.options
        options.wall = { clock.seconds.load(ordering: .relaxed) * 1_000_000 }
        var replica = try replica(messages: 1, on: SQLiteStore(inMemory: options))
        func open() throws -> SnapshotHeader? {
            replica.apply(.acknowledge(1, in: conversation(1)))
            try replica.flush()
            return try replica.store.openSnapshot(of: partition, from: replica.lastIndex)
        }
        return (replica.store, open)
    }

    @Test func snapshotsAreSharedBoundedAndExpire() throws {
        let clock = Clock()
        let (store, open) = try snapshots(on: clock)
        let headers = try (0..<4).map { _ in try #require(try open()) }
        #expect(try open() == nil && store.openSnapshot(of: partition, from: 0) == headers[3])
        store.closeSnapshot(headers[1])
        #expect(try open() != nil && store.snapshotPiece(0, of: headers[1]) == nil)
        clock.seconds.store(50, ordering: .relaxed)
        #expect(try store.snapshotPiece(0, of: headers[0]) != nil)
        clock.seconds.store(100, ordering: .relaxed)
        #expect(try store.snapshotPiece(0, of: headers[0]) != nil && store.snapshotPiece(0, of: headers[2]) == nil)
    }

    @Test func aSnapshotWhoseReaderHasGoneGivesUpItsPlace() throws {
        let clock = Clock()
        let (store, open) = try snapshots(on: clock)
        let headers = try (0..<4).map { _ in try #require(try open()) }
        clock.seconds.store(16, ordering: .relaxed)
        #expect(try open() == nil && store.snapshotPiece(0, of: headers[0]) != nil)
        clock.seconds.store(21, ordering: .relaxed)
        #expect(try open() != nil)
        #expect(try headers.map { try store.snapshotPiece(0, of: $0) != nil } == [true, false, true, true])
    }

    @Test func damageIsNotCopied() throws {
        var replica = try replica(messages: 2)
        #expect(try replica.store.damageState(partition: partition, table: "members"))
        #expect(throws: StoreError.self) { try replica.snapshot() }
    }

    @Test func anInstallationHealsDamagedTablesAndLeavesTheLogAboveIt() throws {
        var (source, damaged) = (try replica(messages: 30), try replica(messages: 30))
        let (header, pieces) = try source.snapshot()
        #expect(try damaged.store.damageState(partition: partition, table: "messages"))
        damaged.store.distrusted.distrust(partition, because: "a test")
        try damaged.store.commit([PartitionWrite(partition: partition, entries: [entry(36)], install: .begin(header))])
        #expect(try damaged.sweep(header.base) > 2 && damaged.count("messages") == 0 && damaged.count("log") == 1)
        for (number, piece) in zip(UInt32(0)..., pieces) {
            let step = InstallStep.piece(number, try .decoded(piece))
            try damaged.store.commit([.init(partition: partition, entries: [entry(37 + UInt64(number))], install: step)]
            )
        }
        try damaged.install(.finish)
        try damaged.restart()
        let restored = try damaged.store.loadPartition(partition)
        #expect(restored.lastIndex == 36 + UInt64(pieces.count) && restored.missing.isEmpty && !restored.lacksState)
        #expect(try damaged.store.stateDump(partition) == source.store.stateDump(partition))
        #expect(try damaged.scrubbed().isEmpty)
    }
}
