internal import CZip
internal import Foundation

/// An export in a zip file. An entry is unpacked only when it is needed, and never to a path that comes from the zip.
final class ZipArchive: Archive {
    let name: String
    private let file: OpenFile
    private let directory: ZipDirectory

    init(_ file: OpenFile) throws {
        name = file.path.lastPart
        self.file = file
        directory = try ZipDirectory(name, size: file.size, bytes: file.bytes)
    }

    var paths: [String] { Array(directory.entries.keys) }

    func size(of path: String) -> Int? { directory.entries[path]?.size }

    func read(_ path: String) throws -> ByteSource {
        let copy = try OpenFile.temporary()
        try unpack(path, to: copy)
        return try copy.source(named: path)
    }

    func copy(_ path: String, to destination: String) throws {
        try unpack(path, to: OpenFile(destination, O_WRONLY | O_CREAT | O_EXCL))
    }

    private func unpack(_ path: String, to copy: OpenFile) throws {
        guard let entry = directory.entries[path] else { throw InputFlaw("\(name) has no \(path)") }
        let header = try file.bytes(at: entry.offset, count: 30)
        let start = entry.offset + 30 + header.number(26, 2) + header.number(28, 2)
        let outcome = roost_unzip(
            Int(file.descriptor), start, entry.packedSize, entry.isDeflated ? 1 : 0, Int(copy.descriptor), entry.size)
        guard outcome != -1 else { throw AccessFailure("unpacking \(path) in \(NSTemporaryDirectory()) (TMPDIR)") }
        guard outcome == Int(entry.crc) else {
            throw InputFlaw(
                "\(path) in \(name) is damaged: copy or export the zip again. If that file is above 4 GB, unpack the zip"
            )
        }
    }
}

extension History {
    /// Reads another product's export.
    /// - Parameters:
    ///   - path: a zip, a folder or a single file.
    ///   - progress: is called now and then with the number of messages that have been read.
    package static func read(
        _ path: String, from product: Product, options: Options, progress: @escaping (Int) -> Void = { _ in }
    ) throws -> History {
        try History(archive(at: path), from: product, options: options, progress: progress)
    }

    /// Returns the ids and usernames of the people in a Slack export's lists of users, without reading its messages.
    package static func slackUsernames(in path: String) throws -> [(id: String, username: String)] {
        try SlackExport.usernames(in: archive(at: path))
    }

    private static func archive(at path: String) throws -> any Archive {
        var status = stat()
        guard stat(path, &status) == 0 else { throw AccessFailure(path) }
        let kind = status.st_mode & S_IFMT
        guard kind == S_IFDIR || kind == S_IFREG else { throw InputFlaw("\(path) must be a file or a folder") }
        let file = try OpenFile(path)
        let isZip =
            try kind == S_IFREG && [[0x50, 0x4b, 3, 4], [0x50, 0x4b, 5, 6]].contains(file.bytes(at: 0, count: 4))
        return isZip ? try ZipArchive(file) : FolderArchive(path, isFolder: kind == S_IFDIR)
    }
}
