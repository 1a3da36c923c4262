internal import Dispatch
internal import Foundation
internal import NIOCore
internal import RoostCore
internal import RoostModel
internal import RoostStorage

/// The copies on this node's disk, at `{partition}/{file id}`. A copy is the file's bytes followed by a CRC-32C of each
/// block. It gets its name only after it is synced, and never changes.
///
/// One thread reads and one writes, so files never occupy the threads of the log or have more than one sync under way.
final class FileDirectory: Sendable {
    /// The unit of checksums, of transfers between nodes, and of taking turns.
    static let blockSize = 64 << 10
    /// A sync of the log may have to wait for all unsynced data on the file system, so there is never much of it.
    private static let blocksPerSync = 8

    enum Failure: Error, Equatable {
        case full
        case damaged
        case failed(String)
    }

    struct Copy: Sendable, Equatable {
        /// Without the checksums.
        var size: Int
        /// When it was written or last scrubbed: its modification time, in UNIX seconds.
        var checkedAt: Int
    }

    /// A copy that is being written. It must be either kept or discarded.
    struct Draft: Sendable {
        fileprivate let path: String
        fileprivate var checksums = ByteBuffer()
    }

    private let root: String
    private let partitions: Int
    private let minFreeBytes: Int
    private let reader = DispatchQueue(label: "roost.files.read")
    private let writer = DispatchQueue(label: "roost.files.write")

    init(_ root: String, partitions: Int, minFreeBytes: Int) {
        self.root = root
        self.partitions = partitions
        self.minFreeBytes = minFreeBytes
    }

    static func blocks(in size: Int) -> Int { (size + blockSize - 1) / blockSize }

    private var drafts: String { "\(root)/incoming" }
    private func folder(of file: FileID) -> String { "\(root)/\(PartitionID(of: file.uuid, count: partitions))" }
    private func path(of file: FileID) -> String { "\(folder(of: file))/\(file)" }

    // MARK: Reading

    func copy(of file: FileID) async throws -> Copy? {
        let path = path(of: file)
        return try await reader.run {
            guard try Self.exists(path) else { return nil }
            let modified = try FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date
            return Copy(
                size: try Self.withFile(path, O_RDONLY, Self.size), checkedAt: Int(modified?.timeIntervalSince1970 ?? 0)
            )
        }
    }

    func files(in partition: PartitionID) async throws -> [FileID] {
        let folder = "\(root)/\(partition)"
        return try await reader.run {
            try Self.exists(folder)
                ? FileManager.default.contentsOfDirectory(atPath: folder).compactMap { FileID($0) } : []
        }
    }

    /// Nil if there is no copy.
    func read(block: Int, of file: FileID) async throws -> ByteBuffer? {
        let path = path(of: file)
        return try await reader.run {
            guard try Self.exists(path) else { return nil }
            return try Self.withFile(path, O_RDONLY) { descriptor in
                let (size, offset) = (Self.size(of: descriptor), block * Self.blockSize)
                guard offset < size else { throw Failure.damaged }
                let bytes = try Self.read(min(Self.blockSize, size - offset), at: offset, descriptor)
                let stored = try Self.read(4, at: size + 4 * block, descriptor).getInteger(at: 0, as: UInt32.self)
                guard stored == Self.checksum(of: bytes, block) else { throw Failure.damaged }
                return bytes
            }
        }
    }

    // MARK: Writing

    func makeDraft(size: Int) async throws -> Draft {
        try await writer.run {
            for folder in [self.root, self.drafts] { try Self.makeFolder(folder) }
            try self.requireRoom(for: size)
            return Draft(path: "\(self.drafts)/\(UUID())")
        }
    }

    /// All blocks but the last must be whole.
    func append(_ block: ByteBuffer, to draft: inout Draft) async throws {
        let (path, number) = (draft.path, draft.checksums.readableBytes / 4)
        let checksum = try await writer.run {
            try self.requireRoom(for: block.readableBytes)
            try Self.append(block, to: path, syncs: (number + 1).isMultiple(of: Self.blocksPerSync))
            return Self.checksum(of: block, number)
        }
        draft.checksums.writeInteger(checksum)
    }

    /// Returns once bytes and name are synced.
    func keep(_ draft: Draft, as file: FileID) async throws {
        try await writer.run {
            try Self.append(draft.checksums, to: draft.path, syncs: true)
            try Self.makeFolder(self.folder(of: file))
            try Self.check(rename(draft.path, self.path(of: file)), draft.path)
            try Self.sync(folder: self.folder(of: file))
        }
    }

    /// Does nothing to a draft that was kept.
    func discard(_ draft: Draft) { writer.async { unlink(draft.path) } }

    /// Of a process that ended in the middle of them.
    func discardDrafts() { writer.async { try? FileManager.default.removeItem(atPath: self.drafts) } }

    func delete(_ file: FileID) async throws {
        let path = path(of: file)
        try await writer.run { if unlink(path) != 0, errno != ENOENT { try Self.check(-1, path) } }
    }

    func markChecked(_ file: FileID) async throws {
        let path = path(of: file)
        try await writer.run { try Self.check(utimes(path, nil), path) }
    }

    /// Files stop well before the disk is full: the rest is for the log.
    private func requireRoom(for bytes: Int) throws {
        var info = statvfs()
        try Self.check(statvfs(root, &info), root)
        guard Double(info.f_bavail) * Double(info.f_frsize) >= Double(minFreeBytes) + Double(bytes) else {
            throw Failure.full
        }
    }

    // MARK: System calls

    /// Writes any file durably, all or nothing, and readable by its owner only.
    static func replace(_ file: URL, with bytes: ByteBuffer) throws {
        let folders = sequence(first: file.absoluteURL) { $0.deletingLastPathComponent() }.dropFirst()
        for folder in try folders.prefix(while: { try !exists($0.path) }).reversed() { try makeFolder(folder.path) }
        let draft = "\(file.path).\(UUID()).tmp"
        defer { unlink(draft) }
        try append(bytes, to: draft, syncs: true)
        try check(rename(draft, file.path), draft)
        try sync(folder: file.deletingLastPathComponent().path)
    }

    private static func checksum(of bytes: ByteBuffer, _ block: Int) -> UInt32 {
        var crc = CRC32C()
        crc.add(UInt64(block))
        bytes.withUnsafeReadableBytes { crc.add($0) }
        return crc.value
    }

    static func exists(_ path: String) throws -> Bool {
        let result = access(path, F_OK)
        if result != 0, errno == ENOENT { return false }
        try check(result, path)
        return true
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
        guard bytes.readableBytes == count else { throw Failure.damaged }
        return bytes
    }

    private static func append(_ bytes: ByteBuffer, to path: String, syncs: Bool) throws {
        try withFile(path, O_WRONLY | O_CREAT | O_APPEND) { descriptor in
            var rest = bytes
            while rest.readableBytes > 0 {
                let count = rest.withUnsafeReadableBytes { write(descriptor, $0.baseAddress, $0.count) }
                try check(count, path)
                rest.moveReaderIndex(forwardBy: count)
            }
            if syncs { try check(fdatasync(descriptor), path) }
        }
    }

    private static func makeFolder(_ path: String) throws {
        let result = mkdir(path, 0o700)
        if result != 0, errno == EEXIST { return }
        try check(result, path)
        try sync(folder: path + "/..")
    }

    private static func sync(folder: String) throws { try withFile(folder, O_RDONLY) { try check(fsync($0), folder) } }

    private static func withFile<Value>(_ path: String, _ flags: CInt, _ body: (CInt) throws -> Value) throws -> Value {
        let descriptor = open(path, flags | O_CLOEXEC, 0o600)
        try check(descriptor, path)
        defer { close(descriptor) }
        return try body(descriptor)
    }

    private static func check(_ result: some SignedInteger, _ path: String) throws {
        let code = errno
        guard result < 0 else { return }
        throw code == ENOSPC || code == EDQUOT ? Failure.full : .failed("\(path): \(String(cString: strerror(code)))")
    }
}

extension DispatchQueue {
    fileprivate func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            self.async { continuation.resume(with: Result(catching: body)) }
        }
    }
}
