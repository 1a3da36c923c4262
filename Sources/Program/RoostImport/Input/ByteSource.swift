internal import Foundation

/// An error for input that is not a valid export, or that is ambiguous without a further option.
package struct InputFlaw: Error, Equatable {
    package var message: String
    package init(_ message: String) { self.message = message }
}

/// An error for a file that cannot be read or written.
package struct AccessFailure: Error {
    package var message: String
    init(_ path: String) { message = "\(path): \(String(cString: strerror(errno)))" }
}

/// A text in UTF-8 that is read once, a piece at a time. A byte order mark is skipped.
struct ByteSource {
    static let maxLineBytes = 16 << 20

    let name: String
    private(set) var line = 1
    private let more: () throws -> [UInt8]
    private var piece: [UInt8] = []
    private var position = 0

    /// - Parameter pieces: returns the next piece of the input, and an empty piece at the end.
    init(_ name: String, pieces: @escaping () throws -> [UInt8]) throws {
        self.name = name
        more = pieces
        piece = try pieces()
        if piece.starts(with: [0xff, 0xfe]) || piece.starts(with: [0xfe, 0xff]) || piece.prefix(4).contains(0) {
            throw InputFlaw("\(name) is UTF-16, or no text: use the file as it was exported, or save it as UTF-8")
        }
        while piece[position...].starts(with: [0xef, 0xbb, 0xbf]) { position += 3 }
    }

    func flaw(_ text: String) -> InputFlaw { InputFlaw("\(name), line \(line): \(text)") }

    mutating func peek() throws -> UInt8? {
        if position == piece.count {
            piece = try more()
            position = 0
        }
        return position < piece.count ? piece[position] : nil
    }

    mutating func next() throws -> UInt8? {
        guard let byte = try peek() else { return nil }
        position += 1
        if try byte == 0x0a || byte == 0x0d && peek() != 0x0a { line += 1 }
        return byte
    }

    /// Appends the input to `bytes`, up to but excluding the next line end or the next byte that equals `one` or
    /// `other`.
    mutating func take(upTo one: UInt8 = 0x0a, or other: UInt8 = 0x0a, into bytes: inout [UInt8]) throws {
        while try peek() != nil {
            let start = position
            position = piece.withUnsafeBufferPointer { all in
                var end = start
                while end < all.count, all[end] != 0x0a, all[end] != 0x0d, all[end] != one, all[end] != other {
                    end += 1
                }
                return end
            }
            bytes += piece[start..<position]
            guard bytes.count <= Self.maxLineBytes else { throw flaw("longer than \(Self.maxLineBytes >> 20) MiB") }
            if position < piece.count { return }
        }
    }

    func text(_ bytes: [UInt8]) throws -> String {
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw flaw("not UTF-8: use the file as it was exported, or save it as UTF-8")
        }
        return text
    }

    mutating func nextLine() throws -> (number: Int, text: String)? {
        guard try peek() != nil else { return nil }
        var bytes: [UInt8] = []
        try take(into: &bytes)
        let found = (line, try text(bytes))
        // Some programs turn CR LF into CR CR LF, which is then read as an extra empty line.
        if try next() == 0x0d, try peek() == 0x0a { _ = try next() }
        return found
    }
}
