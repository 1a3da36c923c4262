internal import NIOCore
internal import RoostCore

/// Made-up text for the messages of a benchmark, so that the search index has as much work as with real messages.
enum BenchWords {
    private static let latin: [UInt8] = text(of: "etaoinshrdlucmfwypvbgk")
    private static let cyrillic: [UInt8] = text(of: "оеаинтсрвлкмдпуя")

    /// Writes exactly `count` bytes, which depend only on `number`. Every tenth text is not in Latin letters.
    static func write(count: Int, number: UInt64, into buffer: inout ByteBuffer) {
        let text = number.isMultiple(of: 10) ? cyrillic : latin
        var start = Int(number &* 7_919 % UInt64(text.count / 2))
        var end = min(start + count, text.count - 1)
        // Both ends move to a character boundary, so that a letter of two bytes is not cut in half.
        if text[start] & 0xc0 == 0x80 { start += 1 }
        if text[end] & 0xc0 == 0x80 { end -= 1 }
        let written: Int = text.withUnsafeBytes {
            buffer.writeBytes(UnsafeRawBufferPointer(rebasing: $0[start..<max(start, end)]))
        }
        buffer.writeRepeatingByte(UInt8(ascii: "."), count: count - written)
    }

    /// Returns about 64 KiB of words in the given alphabet. As in real text, a few words are common and most are rare.
    private static func text(of alphabet: String) -> [UInt8] {
        let letters = alphabet.map { Array($0.utf8) }
        var chance = SeededGenerator(seed: 1)
        var text: [UInt8] = []
        while text.count < 64 << 10 {
            var word = SeededGenerator(seed: chance.next() % (2 << (chance.next() % 14)))
            for _ in 0..<2 + word.next() % 8 { text += letters[Int(word.next() % UInt64(letters.count))] }
            text.append(UInt8(ascii: " "))
        }
        return text
    }
}
