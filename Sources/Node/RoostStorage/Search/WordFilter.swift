/// A Bloom filter of the word prefixes in a conversation that is too short to have a `WordDigest`. It lets a search of
/// all open groups skip most of them without reading anything. It is kept only in memory.
struct WordFilter: Sendable {
    /// The filter of a conversation whose words are not known.
    static let everything = WordFilter(bits: [])

    private static let probes: UInt64 = 3

    private var bits: [UInt64]

    /// The memory that the filter takes in a dictionary.
    var bytes: Int { 64 + bits.count * 8 }

    /// Returns whether the conversation may have one of the hashes in each element of `words`.
    func mayContain(_ words: [[UInt32]]) -> Bool {
        bits.isEmpty || words.allSatisfy { $0.contains(where: mayContain) }
    }

    private func mayContain(_ hash: UInt32) -> Bool {
        (0..<Self.probes).allSatisfy {
            let bit = bit($0, of: hash)
            return bits[bit >> 6] >> UInt64(bit & 63) & 1 == 1
        }
    }

    /// Adds the prefixes of some words, each of which is preceded by a space.
    mutating func insert(_ words: UnsafeRawBufferPointer) {
        WordDigest.forEachHash(in: words) { hash in
            for probe in 0..<Self.probes {
                let bit = bit(probe, of: hash)
                bits[bit >> 6] |= 1 << UInt64(bit & 63)
            }
        }
    }

    private func bit(_ probe: UInt64, of hash: UInt32) -> Int {
        let mixed = UInt64(hash) &* 0x9e37_79b9_7f4a_7c15
        let chosen = UInt32(truncatingIfNeeded: mixed >> 32 &+ probe &* (mixed >> 11))
        return Int((UInt64(chosen) * UInt64(bits.count * 64)) >> 32)
    }
}

extension WordFilter {
    /// Creates an empty filter with two bits for each byte of text.
    init(forBytes count: Int) { self.init(bits: Array(repeating: 0, count: count / 32 + 4)) }
}
