internal import CZip
internal import Crypto
package import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore

/// A file for browsers, ready to be sent.
package struct WebFile: Sendable {
    let type: String
    /// The ETag (RFC 9110, section 8.8.3). It is weak, because the plain and gzipped forms share it.
    let tag: String
    let bytes: ByteBuffer
    /// Nil if compression would not make the file smaller.
    let gzipped: ByteBuffer?

    private static let types = [
        "html": "text/html; charset=utf-8", "css": "text/css; charset=utf-8", "js": "text/javascript; charset=utf-8",
        "json": "application/json", "webmanifest": "application/manifest+json", "svg": "image/svg+xml",
        "png": "image/png", "ico": "image/x-icon", "woff2": "font/woff2", "txt": "text/plain; charset=utf-8",
    ]

    package init(path: String, bytes source: UnsafeRawBufferPointer) {
        // A package's script is minified already, and its comment is its copyright notice.
        let isOurSource: Bool = !path.hasPrefix("/") && (path.hasSuffix(".js") || path.hasSuffix(".css"))
        var bytes = isOurSource ? Self.withoutComments(source) : Array(source)
        // The lines of the joined client are not those of its sources anyway.
        if path == WebSource.client {
            bytes = zip(bytes, [UInt8.newline] + bytes).compactMap { $0 == .newline && $1 == .newline ? nil : $0 }
        }
        let dot = path.lastIndex(of: ".") ?? path.startIndex
        type = Self.types[String(path[dot...].dropFirst())] ?? "application/octet-stream"
        tag = "W/\"\(Base64URL.encode(Array(SHA256.hash(data: bytes).prefix(12))))\""
        self.bytes = ByteBuffer(bytes: bytes)
        var gzipped = ByteBuffer()
        let size = gzipped.writeWithUnsafeMutableBytes(minimumWritableBytes: bytes.count) { room in
            web_gzip(bytes, bytes.count, room.baseAddress, bytes.count)
        }
        self.gzipped = size > 0 ? gzipped : nil
    }

    /// Comments, types and indentation are a third of a compressed script, and of no use to a browser. Only type casts
    /// and comments that begin a line are dropped, which needs no parser, and every line keeps its number.
    private static func withoutComments(_ script: UnsafeRawBufferPointer) -> [UInt8] {
        var isInComment = false
        let lines = script.split(separator: .newline, omittingEmptySubsequences: false).map { whole -> [UInt8] in
            let line = whole.drop { $0 == UInt8(ascii: " ") }
            guard isInComment || line.starts(with: "/*".utf8) else {
                return line.starts(with: "//".utf8) ? [] : withoutCasts(line)
            }
            let end = line.indices.dropFirst().first {
                line[$0] == UInt8(ascii: "/") && line[$0 - 1] == UInt8(ascii: "*")
            }
            isInComment = end == nil
            return end.map { withoutCasts(line[($0 + 1)...]) } ?? []
        }
        return Array(lines.joined(separator: [.newline]))
    }

    private static func withoutCasts(_ line: some Collection<UInt8>) -> [UInt8] {
        var line = Array(line)
        guard memchr(line, Int32(UInt8(ascii: "@")), line.count) != nil else { return line }
        while let start = line.firstRange(of: "/** @type ".utf8),
            let end = line[start.upperBound...].firstRange(of: "*/".utf8)
        {
            line.removeSubrange(start.lowerBound..<end.upperBound)
        }
        return line
    }
}

/// Where the files are: in the program, or in a directory while somebody works on them.
package enum WebSource: Sendable {
    case embedded(@Sendable (_ path: String) -> WebFile?, chat: VersionedChat?, originals: [String: Data])
    /// The repository's root. Files are read again for each request.
    case directory(String)

    fileprivate static let client = "Clients/JavaScript/client.js"

    /// - Parameter path: from the repository's root, or absolute for the file of a Debian package.
    func file(_ path: String) -> WebFile? {
        switch self {
        case .embedded(let file, _, _): return file(path)
        case .directory(let root):
            let folder: String = path.hasPrefix("/") ? "" : "\(root)/"
            // Refuse `..` and hidden files.
            return Self.file(path) { $0.contains("/.") ? nil : FileManager.default.contents(atPath: folder + $0) }
        }
    }

    /// Returns a file of the repository as it is, without preparing it for browsers.
    func original(_ path: String) -> Data? {
        switch self {
        case .embedded(_, _, let originals): originals[path]
        case .directory(let root): FileManager.default.contents(atPath: "\(root)/\(path)")
        }
    }

    private static func file(_ path: String, read: @escaping @Sendable (String) -> Data?) -> WebFile? {
        let bundle =
            path == client ? ScriptBundle.text(of: path) { read($0).map { String(decoding: $0, as: UTF8.self) } } : nil
        let whole: Data? = path.hasSuffix(".css") ? stylesheet(path, read: read) : read(path)
        return (bundle.map { Data($0.utf8) } ?? whole)?.withUnsafeBytes { WebFile(path: path, bytes: $0) }
    }

    /// Replaces each line `@import "name.css";` with that file, because stylesheets compress much better together.
    private static func stylesheet(_ path: String, read: (String) -> Data?) -> Data? {
        let folder: Substring = path.dropLast(path.reversed().prefix { $0 != "/" }.count)
        let lines: [Data]? = read(path)?.split(separator: .newline, omittingEmptySubsequences: false).map { line in
            let parts: [Substring] = String(decoding: line, as: UTF8.self).split(separator: "\"")
            guard parts.count == 3, parts[0] == "@import ", parts[2] == ";" else { return line }
            return read("\(folder)\(parts[1])") ?? line
        }
        return lines.map { Data($0.joined(separator: [.newline])) }
    }

    /// Prepares each file when it is first asked for, and keeps it. Preparing all at once would hold up the first page.
    /// - Parameter sources: the files' contents, keyed by their paths from the repository's root.
    package static func embedding(_ sources: [String: Data]) -> WebSource {
        let prepared = sources.mapValues { _ in NIOLockedValueBox<WebFile?>(nil) }
        let find: @Sendable (String) -> WebFile? = { path in
            prepared[path]?.withLockedValue { kept in
                if kept == nil { kept = file(path) { sources[$0] } }
                return kept
            }
        }
        return .embedded(find, chat: VersionedChat(sources), originals: sources)
    }
}

extension UInt8 {
    fileprivate static let newline = UInt8(ascii: "\n")
}
