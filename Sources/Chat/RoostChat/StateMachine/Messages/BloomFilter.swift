internal import RoostModel

/// A set of hashes that may claim to contain one that it does not (Bloom, "Space/time trade-offs in hash coding", 1970).
///
/// It grows by adding layers. With 24 bits per hash, a full layer errs about once in 1,000.
package struct BloomFilter: Sendable {
    /// All bits of a hash lie in one word of a layer, so that a layer costs one cache miss at most.
    private var layers: [[UInt64]] = []
    private var count = 0
    private var capacity = 0

    package init() {}

    package init(capacity: Int) { grow(by: capacity) }

    package mutating func insert(_ hash: UInt64) {
        // Each layer adds errors, so a small filter grows faster.
        if count == capacity { grow(by: max(count, min(7 * count, 16_384))) }
        count += 1
        let last = layers.count - 1
        let word = Self.word(hash, of: layers[last].count)
        layers[last][word] |= Self.bits(hash)
    }

    package func mayContain(_ hash: UInt64) -> Bool {
        let bits = Self.bits(hash)
        return layers.contains { $0[Self.word(hash, of: $0.count)] & bits == bits }
    }

    private mutating func grow(by hashes: Int) {
        let hashes = max(32, hashes)
        layers.append(Array(repeating: 0, count: hashes * 24 / 64))
        capacity += hashes
    }

    private static func word(_ hash: UInt64, of count: Int) -> Int {
        Int(hash.multipliedFullWidth(by: UInt64(count)).high)
    }

    private static func bits(_ hash: UInt64) -> UInt64 {
        let mixed = StableHash.mix(hash)
        return (0..<7 as Range<UInt64>).reduce(0) { $0 | 1 &<< (mixed &>> ($1 * 6)) }
    }
}
