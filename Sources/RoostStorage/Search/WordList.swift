import Foundation
import NIOCore

/// The words of messages, ascending by seq, as they are stored: for each message its seq in five bytes, its words as
/// `SearchWords.write` gives them, and a NUL.
struct WordList {
    struct Entry {
        var seq: UInt64
        /// Valid during the call that gets them. A NUL follows them.
        var words: UnsafeRawBufferPointer

        /// - Parameter beginnings: each after a space, and ending with a NUL.
        func has(_ beginnings: [ContiguousArray<CChar>]) -> Bool {
            guard let text = words.baseAddress?.assumingMemoryBound(to: CChar.self) else { return false }
            return beginnings.allSatisfy {
                $0.withUnsafeBufferPointer { $0.baseAddress.flatMap { strstr(text, $0) } != nil }
            }
        }
    }

    /// What an entry takes beside its words.
    static let entryBytes = 6

    private(set) var bytes = ByteBuffer()
    /// 0 if it is empty.
    private(set) var lastSeq: UInt64 = 0

    var size: Int { bytes.readableBytes }

    /// Adds nothing if there are no words.
    mutating func append(_ seq: UInt64, words write: (inout ByteBuffer) -> Void) {
        let start = bytes.writerIndex
        bytes.writeMultipleIntegers(UInt8(truncatingIfNeeded: seq >> 32), UInt32(truncatingIfNeeded: seq))
        write(&bytes)
        bytes.writeInteger(0, as: UInt8.self)
        if bytes.writerIndex - start > Self.entryBytes { lastSeq = seq } else { bytes.moveWriterIndex(to: start) }
    }

    mutating func append(_ entry: Entry) { append(entry.seq) { $0.writeBytes(entry.words) } }

    /// Accepts any bytes, and ignores an entry that is cut off.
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
