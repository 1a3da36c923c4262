/// Hashes that are the same in every process and version: placement and on-disk keys depend on them.
@usableFromInline
package enum StableHash {
    /// The finaliser of SplitMix64 (Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators, 2014).
    @inlinable
    package static func mix(_ value: UInt64) -> UInt64 {
        var z = value &+ 0x9e37_79b9_7f4a_7c15
        z = (z ^ (z >> 30)) &* 0xbf58_476d_1ce4_e5b9
        z = (z ^ (z >> 27)) &* 0x94d0_49bb_1331_11eb
        return z ^ (z >> 31)
    }

    @inlinable
    package static func of(_ uuid: UUID128) -> UInt64 { mix(mix(uuid.high) ^ uuid.low) }

    /// FNV-1a, 64 bits, then mixed.
    @inlinable
    package static func of(_ bytes: some Sequence<UInt8>) -> UInt64 {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        return mix(hash)
    }

    @usableFromInline
    package static func of(_ text: String) -> UInt64 { of(text.utf8) }
}

/// SplitMix64 as a generator: one seed, one sequence.
@usableFromInline
package struct SeededGenerator: RandomNumberGenerator, Sendable {
    private var state: UInt64
    @usableFromInline
    package init(seed: UInt64) { state = seed }
    @usableFromInline
    package mutating func next() -> UInt64 {
        defer { state &+= 0x9e37_79b9_7f4a_7c15 }
        return StableHash.mix(state)
    }
}
