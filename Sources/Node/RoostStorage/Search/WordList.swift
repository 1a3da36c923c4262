import Foundation
import NIOCore

/// The words of several messages as the search index stores them, in ascending order of seq. Each message's entry has
/// its seq in five bytes, its words with a space before each (as `SearchWords.write` produces them), and a NUL.
struct WordList {
    struct Entry {
        var seq: UInt64
        /// The message's words, which a NUL follows in memory. The pointer is valid only within the closure that
        /// receives the entry.
        var words: UnsafeRawBufferPointer

        func has(_ patterns: [Pattern]) -> Bool {
            guard let text = words.baseAddress?.assumingMemoryBound(to: CChar.self) else { return false }
            func contains(_ part: ContiguousArray<CChar>) -> Bool {
                part.withUnsafeBufferPointer { $0.baseAddress.flatMap { strstr(text, $0) } != nil }
            }
            return patterns.allSatisfy { pattern in
                pattern.core.map(contains) ?? true && pattern.beginnings.contains(where: contains)
                    || pattern.ending.map { words.suffix($0.count).elementsEqual($0) } == true
            }
        }
    }

    /// The forms in which a searched word may begin a word of a message, as C strings.
    struct Pattern {
        /// The forms. Each begins with a space, so that it matches only at the start of a word.
        fileprivate let beginnings: [ContiguousArray<CChar>]
        /// The part that all forms share, if there are several. One search for this part rules out most entries.
        fileprivate let core: ContiguousArray<CChar>?
        /// A single form that ends with a space matches only whole words. These are its bytes at the end of a message,
        /// where no space follows.
        fileprivate let ending: [UInt8]?

        init(_ forms: WordForms) {
            ending = forms.core.utf8.last == UInt8(ascii: " ") ? Array((" " + forms.core).utf8.dropLast()) : nil
            beginnings = forms.beginnings.map { (" " + $0).utf8CString }
            core = beginnings.count > 1 ? forms.core.utf8CString : nil
        }
    }

    /// The bytes that an entry takes in addition to its words.
    static let entryBytes = 6

    private(set) var bytes = ByteBuffer()
    /// The seq of the last entry, or 0 if the list is empty.
    private(set) var lastSeq: UInt64 = 0

    var size: Int { bytes.readableBytes }

    /// Adds an entry with the words that the closure writes. Nothing is added if it writes no words.
    mutating func append(_ seq: UInt64, words write: (inout ByteBuffer) -> Void) {
        let start = bytes.writerIndex
        bytes.writeMultipleIntegers(UInt8(truncatingIfNeeded: seq >> 32), UInt32(truncatingIfNeeded: seq))
        write(&bytes)
        bytes.writeInteger(0, as: UInt8.self)
        if bytes.writerIndex - start > Self.entryBytes { lastSeq = seq } else { bytes.moveWriterIndex(to: start) }
    }

    mutating func append(_ entry: Entry) { append(entry.seq) { $0.writeBytes(entry.words) } }

    /// Calls `body` for each entry of a stored list. Any bytes are safe to pass, and an entry that is cut off is
    /// ignored.
    static func forEach(in stored: UnsafeRawBufferPointer, _ body: (Entry) throws -> Void) rethrows {
        guard var next = stored.baseAddress else { return }
        let end = next + stored.count
        while end - next >= entryBytes, let nul = memchr(next + 5, 0, end - next - 5).map(UnsafeRawPointer.init) {
            let low = UInt32(bigEndian: next.loadUnaligned(fromByteOffset: 1, as: UInt32.self))
            let words = UnsafeRawBufferPointer(start: next + 5, count: nul - next - 5)
            try body(Entry(seq: UInt64(next.load(as: UInt8.self)) << 32 | UInt64(low), words: words))
            next = nul + 1
        }
    }

    func forEach(_ body: (Entry) throws -> Void) rethrows {
        try bytes.withUnsafeReadableBytes { try Self.forEach(in: $0, body) }
    }
}
