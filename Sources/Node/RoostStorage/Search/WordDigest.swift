import NIOCore

/// A compact set of the word prefixes that occur in a block of messages, by which a search skips blocks. It stores 21
/// bits of each prefix's hash. So it never misses a prefix, but may claim one that does not occur, for ordinary text
/// about once in a hundred times.
///
/// Five of the bits choose a *shard*, which is stored as a database row of its own. The other 16 bits are the *print*
/// (fingerprint) that is stored in that row. So a search reads only a thirty-second of each digest.
struct WordDigest {
    typealias Place = (shard: Int, print: ByteBuffer)

    static let shards = 32
    /// A mask with a bit for each prefix length that is stored, in bytes. A prefix of another length is cut to the next
    /// shorter stored length before it is looked up.
    private static let lengths = [1, 2, 3, 4, 6, 8, 12, 16].reduce(UInt32(0)) { $0 | 1 << $1 }
    private static let seed: UInt32 = 0x811c_9dc5
    private static let wordsAShard = 65_536 / 64

    private var bits = [UInt64](repeating: 0, count: shards * wordsAShard)

    /// Adds a byte to an FNV-1a hash. With this hash function, the hash of each prefix continues that of the shorter
    /// prefix.
    private static func step(_ hash: UInt32, _ byte: UInt8) -> UInt32 { (hash ^ UInt32(byte)) &* 0x0100_0193 }
    private static func bit(_ hash: UInt32) -> Int { Int((hash &* 0x9e37_79b1) >> 11) }

    /// Returns the hash of the longest stored prefix of a text's first word.
    static func hash(of beginning: String) -> UInt32 {
        let word = beginning.utf8.prefix { $0 != UInt8(ascii: " ") }
        var length = min(word.count, 31)
        while length > 0, lengths >> length & 1 == 0 { length -= 1 }
        return word.prefix(length).reduce(seed, step)
    }

    static func place(of beginning: String) -> Place {
        let bit = Self.bit(hash(of: beginning))
        return (bit >> 16, ByteBuffer(integer: UInt16(truncatingIfNeeded: bit)))
    }

    /// Calls `body` with the hash of each stored prefix of some words. In `words`, each word is preceded by a space.
    static func forEachHash(in words: UnsafeRawBufferPointer, _ body: (UInt32) -> Void) {
        let lengths = Self.lengths
        var hash = Self.seed
        var ahead = lengths
        for byte in words {
            if byte == UInt8(ascii: " ") {
                hash = Self.seed
                ahead = lengths
            } else if ahead > 1 {
                hash = Self.step(hash, byte)
                ahead >>= 1
                if ahead & 1 == 1 { body(hash) }
            }
        }
    }

    /// Adds the prefixes of some words.
    mutating func insert(_ words: UnsafeRawBufferPointer) {
        Self.forEachHash(in: words) {
            let bit = Self.bit($0)
            bits[bit >> 6] |= 1 &<< UInt64(truncatingIfNeeded: bit)
        }
    }

    func prints(of shard: Int) -> ByteBuffer {
        var prints = ByteBuffer()
        for place in 0..<Self.wordsAShard {
            var word = bits[shard * Self.wordsAShard + place]
            while word != 0 {
                prints.writeInteger(UInt16(place * 64 + word.trailingZeroBitCount))
                word &= word - 1
            }
        }
        return prints
    }
}
