internal import CZip
internal import Crypto
internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostModel
internal import RoostSystem

/// A file for browsers, ready to be sent.
package struct WebFile: Sendable {
    let type: String
    /// The ETag (RFC 9110, section 8.8.3). It is weak, because the plain and gzipped forms share it.
    let tag: String
    let bytes: ByteBuffer
    /// Nil if compression would not make the file smaller.
    let gzipped: ByteBuffer?

    package init(path: String, bytes source: UnsafeRawBufferPointer) {
        let bytes = Array(source)
        var gzipped = ByteBuffer()
        gzipped.writeWithUnsafeMutableBytes(minimumWritableBytes: bytes.count) { room in
            web_gzip(bytes, bytes.count, room.baseAddress, bytes.count)
        }
        self.init(path: path, bytes: bytes, gzipped: gzipped)
    }

    /// Unpacks a file that the build has compressed. Returns nil if the data is not a whole gzip file.
    init?(path: String, gzipped: Data) {
        // A gzip file ends with the size of its contents (RFC 1952, section 2.3.1).
        let size: Int = gzipped.suffix(4).reversed().reduce(0) { $0 << 8 | Int($1) }
        var bytes = [UInt8](repeating: 0, count: size)
        var isWhole: Int32 = 0
        _ = web_gunzip(Array(gzipped), gzipped.count, &bytes, size, &isWhole)
        guard isWhole != 0 else { return nil }
        self.init(path: path, bytes: bytes, gzipped: ByteBuffer(bytes: gzipped))
    }

    private init(path: String, bytes: [UInt8], gzipped: ByteBuffer) {
        let mediaType: String = MediaType.of(fileNamed: path)
        type = mediaType.hasPrefix("text/") ? mediaType + "; charset=utf-8" : mediaType
        tag = "W/\"\(Base64URL.encode(Array(SHA256.hash(data: bytes).prefix(12))))\""
        self.bytes = ByteBuffer(bytes: bytes)
        self.gzipped = gzipped.readableBytes > 0 && gzipped.readableBytes < bytes.count ? gzipped : nil
    }
}

/// Where the files are: in the program, or in a directory while somebody works on them.
package enum WebSource: Sendable {
    /// The files that `Web/build` has made, and the version in the URLs of the web chat's page.
    case embedded(@Sendable (_ path: String) -> WebFile?, version: String)
    /// The repository's root. Files are served as they are, and read again for each request.
    case directory(String)

    /// - Parameter path: from the repository's root, or absolute for the file of a Debian package.
    func file(_ path: String) -> WebFile? {
        switch self {
        case .embedded(let file, _): return file(path)
        case .directory(let root):
            // Refuse `..` and hidden files.
            guard !path.contains("/.") else { return nil }
            let contents: Data? = FileManager.default.contents(atPath: path.hasPrefix("/") ? path : "\(root)/\(path)")
            return contents?.withUnsafeBytes { WebFile(path: path, bytes: $0) }
        }
    }

    /// Unpacks each file when it is first asked for, and keeps it. Most files are never asked for.
    /// - Parameter files: the files' contents, gzipped and then encoded in base64, keyed by their paths.
    package static func embedding(_ files: [String: StaticString], version: String) -> WebSource {
        let unpacked = files.mapValues { _ in NIOLockedValueBox<WebFile?>(nil) }
        let find: @Sendable (String) -> WebFile? = { path in
            unpacked[path]?.withLockedValue { kept in
                if kept == nil, let text = files[path], let gzipped = Data(base64Encoded: text.description) {
                    kept = WebFile(path: path, gzipped: gzipped)
                }
                return kept
            }
        }
        return .embedded(find, version: version)
    }
}
