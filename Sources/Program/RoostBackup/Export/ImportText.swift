internal import Foundation
internal import RoostSystem

/// Splits an import file into its lines, each of which should hold one JSON object. The file may have any line ends,
/// blank lines, and byte order marks, also where two files were joined.
struct ImportText: Sequence, IteratorProtocol {
    /// A line lists all reactions or votes of a message, or all threads of a member, so it can be very long.
    private static let maxObjectBytes = 1 << 30
    /// A file in UTF-16 is converted in memory.
    private static let maxUTF16Bytes = 1 << 30
    static let chunkBytes = 1 << 16

    /// The file's text in UTF-8.
    private let data: Data
    private var position = 0
    private var line = 1

    init(_ data: Data) { self.data = data }

    /// Returns the number and the byte range of the next line that is not blank, without its indentation.
    mutating func next() -> (line: Int, bytes: Range<Int>)? {
        let data = data
        return data.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> (line: Int, bytes: Range<Int>)? in
            while position < bytes.count {
                let byte = bytes[position]
                if bytes[position...].starts(with: [0xef, 0xbb, 0xbf]) {
                    position += 3
                } else if [0x20, 0x09, 0x0a, 0x0c, 0x0d, 0x1a].contains(byte) {
                    position += 1
                    if byte == 0x0a || byte == 0x0d && bytes[position...].first != 0x0a { line += 1 }
                } else {
                    let start = position
                    while position < bytes.count, bytes[position] != 0x0a, bytes[position] != 0x0d { position += 1 }
                    return (line, start..<position)
                }
            }
            return nil
        }
    }

    /// Returns why the text is not worth giving to a JSON parser and what the user can do about it, or nil if it has no
    /// such flaw.
    static func flaw(of text: Data) -> String? {
        if text.first == UInt8(ascii: "[") {
            return "the file is a JSON array, not one object on each line: convert it with jq -c '.[]'"
        }
        if text.elementsEqual("{".utf8) { return "an object spans several lines: convert the file with jq -c ." }
        if text.count > maxObjectBytes { return "the object is larger than \(maxObjectBytes >> 30) GiB" }
        if text.withUnsafeBytes({ (bytes: UnsafeRawBufferPointer) in bytes.contains { $0 < 0x09 } }) {
            return "not text in UTF-8: unpack the file if it is compressed. If any of it is UTF-16, save all as UTF-8"
        }
        guard String(validating: text, as: UTF8.self) == nil else { return nil }
        return "not UTF-8: if the file is in Latin-1 or Windows-1252, convert it with iconv -f cp1252 -t utf-8"
    }
}

/// Loads an import file. An import reads its file twice, so a pipe is first copied to a temporary file without a name.
extension ImportText {
    /// Returns the file as UTF-8. A file that is UTF-8 already is only mapped into memory. The path `-` means
    /// standard input.
    static func load(_ path: String) throws -> Data {
        let file = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw failure(path) }
        defer { if path != "-" { close(file) } }
        let url = URL(fileURLWithPath: path).resolvingSymlinksInPath()
        let isRegular = path != "-" && (try? url.resourceValues(forKeys: [.isRegularFileKey]))?.isRegularFile == true
        return try inUTF8(isRegular ? mapped(file, path) : copied(file, path))
    }

    private static func copied(_ file: Int32, _ path: String) throws -> Data {
        try spooled { chunk in
            chunk = [UInt8](repeating: 0, count: chunkBytes)
            let count = read(file, &chunk, chunkBytes)
            guard count >= 0 else { throw failure(path) }
            chunk.removeLast(chunkBytes - count)
        }
    }

    private static func inUTF8(_ data: Data) throws -> Data {
        guard TextEncoding.hasUTF16Mark(data) else { return data }
        guard data.count <= maxUTF16Bytes, let text = String(data: data, encoding: .utf16) else {
            throw NodeRunError(
                .damaged,
                "the file is UTF-16 that is damaged or larger than \(maxUTF16Bytes >> 30) GiB: "
                    + "convert it with iconv -f utf-16 -t utf-8")
        }
        return Data(text.utf8)
    }

    /// Writes chunks to a temporary file, and returns that file mapped into memory.
    /// - Parameter fill: fills an empty chunk with the next bytes. It leaves the chunk empty when there are no more.
    static func spooled(_ fill: (inout [UInt8]) throws -> Void) throws -> Data {
        let place = "a temporary copy in \(NSTemporaryDirectory()) (TMPDIR)"
        var name = Array((NSTemporaryDirectory() + "/roost-import-XXXXXX").utf8CString)
        let file = mkstemp(&name)
        guard file >= 0 else { throw failure(place) }
        defer { close(file) }
        unlink(name)
        while true {
            var chunk: [UInt8] = []
            try fill(&chunk)
            if chunk.isEmpty { return try mapped(file, place) }
            guard ProcessSetup.write(chunk, to: file) else { throw failure(place) }
        }
    }

    private static func mapped(_ file: Int32, _ path: String) throws -> Data {
        let size = Int(lseek(file, 0, SEEK_END))
        if size == 0 { return Data() }
        guard let start = mmap(nil, size, PROT_READ, MAP_PRIVATE, file, 0), Int(bitPattern: start) != -1 else {
            throw failure(path)
        }
        return Data(bytesNoCopy: start, count: size, deallocator: .custom { munmap($0, $1) })
    }

    private static func failure(_ path: String) -> NodeRunError {
        NodeRunError(.inputOutput, "\(path): \(String(cString: strerror(errno)))")
    }
}
