internal import Foundation
package import NIOCore
internal import RoostCore
package import RoostModel
internal import RoostStorageAPI
internal import RoostSystem

/// The copies on this node's disk, at `{partition}/{file id}`. A copy is the file's bytes followed by a CRC-32C of each
/// block. It gets its name only after it is synced, and never changes.
///
/// One thread reads and one writes, so files never occupy the threads of the log or have more than one sync under way.
/// Both give way to messages, like the tasks that call them.
package final class FileDirectory: Sendable {
    /// In the data directory.
    package static let name = "files"
    /// The unit of checksums, of transfers between nodes, and of taking turns.
    package static let blockSize = 64 << 10
    /// A sync of the log may have to wait for all unsynced data on the file system, so there is never much of it.
    private static let blocksPerSync = 8

    struct Copy: Sendable, Equatable {
        /// Without the checksums.
        var size: Int
        /// When it was written or last scrubbed: its modification time, in UNIX seconds.
        var checkedAt: Int
    }

    /// A copy that is being written. It must be either kept or discarded.
    package struct Draft: Sendable {
        fileprivate let path: String
        fileprivate var checksums = ByteBuffer()
    }

    private let root: String
    private let partitions: Int
    private let minFreeBytes: Int
    private let reader = DiskQueue(label: "roost.files.read")
    private let writer = DiskQueue(label: "roost.files.write")

    package init(_ root: String, partitions: Int, minFreeBytes: Int) {
        self.root = root
        self.partitions = partitions
        self.minFreeBytes = minFreeBytes
    }

    static func blocks(in size: Int) -> Int { (size + blockSize - 1) / blockSize }

    /// Whether a write hangs. A copy may then have its name without being synced.
    var isWriteHung: Bool { writer.isHung }

    /// A node calls this once a second. Without it, callers wait for a hung disk for ever.
    func watchDisk() { for queue in [reader, writer] { queue.tick() } }

    private var drafts: String { "\(root)/incoming" }
    private func folder(of file: FileID) -> String { "\(root)/\(PartitionID(of: file.uuid, count: partitions))" }
    private func path(of file: FileID) -> String { "\(folder(of: file))/\(file)" }

    // MARK: Reading

    func copy(of file: FileID) async throws -> Copy? {
        let path = path(of: file)
        return try await reader.run {
            guard try Disk.exists(path) else { return nil }
            let modified = try FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date
            return Copy(
                size: try Disk.withFile(path, O_RDONLY, Self.size), checkedAt: Int(modified?.timeIntervalSince1970 ?? 0)
            )
        }
    }

    func files(in partition: PartitionID) async throws -> [FileID] {
        let folder = "\(root)/\(partition)"
        return try await reader.run {
            try Disk.exists(folder)
                ? FileManager.default.contentsOfDirectory(atPath: folder).compactMap { FileID($0) } : []
        }
    }

    /// Nil if there is no copy.
    func read(block: Int, of file: FileID) async throws -> ByteBuffer? {
        let path = path(of: file)
        return try await reader.run {
            guard try Disk.exists(path) else { return nil }
            return try Disk.withFile(path, O_RDONLY) { descriptor in
                let (size, offset) = (Self.size(of: descriptor), block * Self.blockSize)
                guard offset < size else { throw Disk.Failure.damaged }
                let bytes = try Self.read(min(Self.blockSize, size - offset), at: offset, descriptor)
                let stored = try Self.read(4, at: size + 4 * block, descriptor).getInteger(at: 0, as: UInt32.self)
                guard stored == Self.checksum(of: bytes, block) else { throw Disk.Failure.damaged }
                return bytes
            }
        }
    }

    // MARK: Writing

    package func makeDraft(size: Int) async throws -> Draft {
        try await writer.run {
            for folder in [self.root, self.drafts] { try Disk.makeFolder(folder) }
            try self.requireRoom(for: size)
            return Draft(path: "\(self.drafts)/\(UUID())")
        }
    }

    /// All blocks but the last must be whole.
    package func append(_ block: ByteBuffer, to draft: inout Draft) async throws {
        let (path, number) = (draft.path, draft.checksums.readableBytes / 4)
        let checksum = try await writer.run {
            try self.requireRoom(for: block.readableBytes)
            try Disk.append(block, to: path, syncs: (number + 1).isMultiple(of: Self.blocksPerSync))
            return Self.checksum(of: block, number)
        }
        draft.checksums.writeInteger(checksum)
    }

    /// Returns once bytes and name are synced.
    package func keep(_ draft: Draft, as file: FileID) async throws {
        try await writer.run {
            try Disk.append(draft.checksums, to: draft.path, syncs: true)
            try Disk.makeFolder(self.folder(of: file))
            try Disk.check(rename(draft.path, self.path(of: file)), draft.path)
            try Disk.sync(folder: self.folder(of: file))
        }
    }

    /// Does nothing to a draft that was kept.
    func discard(_ draft: Draft) { writer.enqueue { unlink(draft.path) } }

    /// Of a process that ended in the middle of them.
    func discardDrafts() { writer.enqueue { try? FileManager.default.removeItem(atPath: self.drafts) } }

    func delete(_ file: FileID) async throws {
        let path = path(of: file)
        try await writer.run { if unlink(path) != 0, errno != ENOENT { try Disk.check(-1, path) } }
    }

    func markChecked(_ file: FileID) async throws {
        let path = path(of: file)
        try await writer.run { try Disk.check(utimes(path, nil), path) }
    }

    /// Files stop well before the disk is full: the rest is for the log.
    private func requireRoom(for bytes: Int) throws {
        var info = statvfs()
        try Disk.check(statvfs(root, &info), root)
        guard Double(info.f_bavail) * Double(info.f_frsize) >= Double(minFreeBytes) + Double(bytes) else {
            throw Disk.Failure.full
        }
    }

    // MARK: Blocks

    private static func checksum(of bytes: ByteBuffer, _ block: Int) -> UInt32 {
        var crc = CRC32C()
        crc.add(UInt64(block))
        bytes.withUnsafeReadableBytes { crc.add($0) }
        return crc.value
    }

    /// Without the checksums.
    private static func size(of descriptor: CInt) -> Int {
        let length = lseek(descriptor, 0, SEEK_END)
        return length - 4 * ((length + blockSize + 3) / (blockSize + 4))
    }

    private static func read(_ count: Int, at offset: Int, _ descriptor: CInt) throws -> ByteBuffer {
        var bytes = ByteBuffer()
        bytes.writeWithUnsafeMutableBytes(minimumWritableBytes: count) {
            max(0, pread(descriptor, $0.baseAddress, count, offset))
        }
        guard bytes.readableBytes == count else { throw Disk.Failure.damaged }
        return bytes
    }
}
