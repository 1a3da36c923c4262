internal import Foundation

/// Gives access to the files of another product's export, by their paths within the export.
protocol Archive: AnyObject {
    /// The name of the zip, folder or file that the user has chosen.
    var name: String { get }
    /// The paths of the files that may hold the chat itself.
    var paths: [String] { get }
    /// Returns the size of a file in bytes, or nil if the export has no such file.
    func size(of path: String) -> Int?
    func read(_ path: String) throws -> ByteSource
    func copy(_ path: String, to destination: String) throws
}

extension String {
    var lastPart: String { split(separator: "/").last.map(String.init) ?? "" }
    /// The path up to and including its last slash. It is empty if the path names no folder.
    var folderPart: String { String(dropLast(lastPart.count)) }

    /// Whether a path stays inside its folder, and is not something that macOS adds.
    var isPlainPath: Bool {
        let parts = utf8.split(separator: 0x2f, omittingEmptySubsequences: false).map {
            String(decoding: $0, as: UTF8.self)
        }
        return !utf8.contains(0) && !parts.contains { ["", "..", "__MACOSX"].contains($0) || $0.hasPrefix("._") }
    }
}

/// An open file, whose descriptor is closed when the last reference to the object goes away.
final class OpenFile {
    let path: String
    let descriptor: Int32

    init(_ path: String, _ flags: Int32 = O_RDONLY) throws {
        self.path = path
        descriptor = open(path, flags | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw AccessFailure(path) }
    }

    /// Creates a file in `TMPDIR` and unlinks it at once, so that the file vanishes when it is closed.
    static func temporary() throws -> OpenFile {
        let file = try OpenFile(NSTemporaryDirectory() + "/roost-import-\(UUID())", O_RDWR | O_CREAT | O_EXCL)
        unlink(file.path)
        return file
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    var size: Int { Int(lseek(descriptor, 0, SEEK_END)) }

    /// Reads `count` bytes at `offset`, or fewer if the file ends before.
    func bytes(at offset: Int, count: Int) throws -> [UInt8] {
        try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            let count = pread(descriptor, buffer.baseAddress, count, off_t(offset))
            guard count >= 0 else { throw AccessFailure(path) }
            filled = count
        }
    }

    func append(_ bytes: [UInt8]) throws {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
            guard count > 0 else { throw AccessFailure(path) }
            rest.removeFirst(count)
        }
    }

    func source(named name: String) throws -> ByteSource {
        var offset = 0
        return try ByteSource(name) {
            let piece = try self.bytes(at: offset, count: 1 << 16)
            offset += piece.count
            return piece
        }
    }
}

/// An export that is a folder, or a single file together with the files beside it. Symbolic links that lead out of the
/// folder are not followed.
final class FolderArchive: Archive {
    let name: String
    let paths: [String]
    private let root: String
    /// The single file that the user has named, or nil for a folder. This file alone may be a link to any place.
    private let chosen: String?

    init(_ path: String, isFolder: Bool) {
        let url = URL(fileURLWithPath: path)
        name = url.lastPathComponent
        chosen = isFolder ? nil : path
        root = Self.resolved((isFolder ? url : url.deletingLastPathComponent()).path) ?? path
        paths =
            isFolder
            ? ((try? FileManager.default.subpathsOfDirectory(atPath: root)) ?? []).filter(\.isPlainPath) : [name]
    }

    func size(of path: String) -> Int? {
        var status = stat()
        guard let place = place(of: path), stat(place, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
            return nil
        }
        return Int(status.st_size)
    }

    func read(_ path: String) throws -> ByteSource {
        guard size(of: path) != nil, let place = place(of: path) else {
            throw InputFlaw("\(path) is not a file inside \(name)")
        }
        return try OpenFile(place).source(named: path)
    }

    func copy(_ path: String, to destination: String) throws {
        guard let place = place(of: path), symlink(place, destination) == 0 else { throw AccessFailure(path) }
    }

    private func place(of path: String) -> String? {
        if let chosen, path == name { return Self.resolved(chosen) }
        guard path.isPlainPath, let place = Self.resolved("\(root)/\(path)") else { return nil }
        return place.utf8.starts(with: (root == "/" ? root : root + "/").utf8) ? place : nil
    }

    private static func resolved(_ path: String) -> String? {
        guard let text = realpath(path, nil) else { return nil }
        defer { free(text) }
        return String(cString: text)
    }
}
