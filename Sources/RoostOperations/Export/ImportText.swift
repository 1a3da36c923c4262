internal import Foundation
internal import RoostServer

/// Splits an import file into its JSON objects, however it was saved: with any line ends, byte order marks and blank
/// lines, in UTF-8 or UTF-16. An object may span lines, or share a line with the next object, as it does where two
/// files were joined.
struct ImportText: Sequence, IteratorProtocol {
    /// A line lists all reactions or votes of a message, or all threads of a member, so it can be very long.
    private static let maxObjectBytes = 1 << 30
    static let chunkBytes = 1 << 16

    /// The file's text in UTF-8.
    private let data: Data
    private var position = 0
    private var line = 1

    init(_ data: Data) { self.data = data }

    /// Returns the line number and the byte range of the next object. Text that does not begin with `{` is returned up
    /// to the end of its line.
    mutating func next() -> (line: Int, bytes: Range<Int>)? {
        let data = data
        return data.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> (line: Int, bytes: Range<Int>)? in
            while position < bytes.count {
                if bytes[position...].starts(with: [0xef, 0xbb, 0xbf]) {
                    position += 3
                } else if [0x20, 0x09, 0x0a, 0x0c, 0x0d, 0x1a].contains(bytes[position]) {
                    advance(in: bytes)
                } else {
                    let start = (line: line, position: position)
                    skipObject(in: bytes)
                    return (start.line, start.position..<position)
                }
            }
            return nil
        }
    }

    private mutating func skipObject(in bytes: UnsafeRawBufferPointer) {
        let isObject = bytes[position] == UInt8(ascii: "{")
        var depth = 0
        var isInString = false
        var isEscaped = false
        repeat {
            let byte = bytes[position]
            if byte == 0x0a || byte == 0x0d {
                // An object that was cut off must not swallow the next one.
                if !isObject || isInString || bytes[position...].dropFirst().first == UInt8(ascii: "{") { return }
            } else if isInString {
                isInString = isEscaped || byte != UInt8(ascii: "\"")
                isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            } else {
                isInString = byte == UInt8(ascii: "\"")
                depth += byte == UInt8(ascii: "{") ? 1 : byte == UInt8(ascii: "}") ? -1 : 0
            }
            advance(in: bytes)
        } while position < bytes.count && (depth > 0 || !isObject)
    }

    private mutating func advance(in bytes: UnsafeRawBufferPointer) {
        let byte = bytes[position]
        position += 1
        if byte == 0x0a || byte == 0x0d && bytes[position...].first != 0x0a { line += 1 }
    }

    /// Returns why the text is not worth giving to a JSON parser and what the user can do about it, or nil if it has no
    /// such flaw.
    static func flaw(of text: Data) -> String? {
        if text.first == UInt8(ascii: "[") {
            return "the file is a JSON array, not one object on each line: convert it with jq -c '.[]'"
        }
        if text.count > maxObjectBytes { return "the object is larger than \(maxObjectBytes >> 30) GiB" }
        if text.withUnsafeBytes({ (bytes: UnsafeRawBufferPointer) in bytes.contains { $0 < 0x09 } }) {
            return "not text in UTF-8: unpack the file if it is compressed, or save all of it as UTF-8"
        }
        guard String(validating: text, as: UTF8.self) == nil else { return nil }
        return "not UTF-8: if the file is in Latin-1 or Windows-1252, convert it with iconv -f cp1252 -t utf-8"
    }
}

/// Loads an import file. An import reads its file twice, so a pipe or a text in UTF-16 is first copied to a temporary
/// file without a name.
extension ImportText {
    /// Returns the file as UTF-8, mapped into memory. The path `-` means standard input.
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
        guard var units = TextEncoding.utf16Units(of: data)?.makeIterator() else { return data }
        var codec = UTF16()
        return try spooled { chunk in
            while chunk.count < chunkBytes {
                switch codec.decode(&units) {
                case .scalarValue(let scalar): chunk += scalar.utf8
                // Invalid UTF-16 becomes a zero byte, for which `flaw(of:)` later refuses the line.
                case .error: chunk.append(0)
                case .emptyInput: return
                }
            }
        }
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
