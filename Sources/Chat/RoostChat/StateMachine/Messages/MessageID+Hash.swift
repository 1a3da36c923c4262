package import RoostModel

extension MessageID {
    /// The 48 bits by which the tables know this id. The low 16 are zero.
    ///
    /// Clients choose ids, and a lookup reads every message with the same hash. `StableHash` can be inverted, which
    /// would give an attacker any number of such ids.
    package var storedHash: UInt64 { SipHash.of(uuid) & ~0xffff }
}

/// SipHash-2-4 (Aumasson and Bernstein, 2012) of 16 bytes. Its key is fixed, so that all replicas store the same rows:
/// it is that of the paper's test vectors.
private struct SipHash {
    private var v0: UInt64 = 0x736f_6d65_7073_6575 ^ 0x0706_0504_0302_0100
    private var v1: UInt64 = 0x646f_7261_6e64_6f6d ^ 0x0f0e_0d0c_0b0a_0908
    private var v2: UInt64 = 0x6c79_6765_6e65_7261 ^ 0x0706_0504_0302_0100
    private var v3: UInt64 = 0x7465_6462_7974_6573 ^ 0x0f0e_0d0c_0b0a_0908

    static func of(_ uuid: UUID128) -> UInt64 {
        var state = SipHash()
        state.compress(uuid.high.byteSwapped)
        state.compress(uuid.low.byteSwapped)
        // The last word holds the length.
        state.compress(16 << 56)
        state.v2 ^= 0xff
        for _ in 0..<4 { state.round() }
        return state.v0 ^ state.v1 ^ state.v2 ^ state.v3
    }

    private mutating func compress(_ word: UInt64) {
        v3 ^= word
        round()
        round()
        v0 ^= word
    }

    private mutating func round() {
        func rotated(_ word: UInt64, _ bits: UInt64) -> UInt64 { word &<< bits | word &>> (64 - bits) }
        v0 &+= v1
        v2 &+= v3
        v1 = rotated(v1, 13) ^ v0
        v3 = rotated(v3, 16) ^ v2
        v0 = rotated(v0, 32) &+ v3
        v2 &+= v1
        v1 = rotated(v1, 17) ^ v2
        v3 = rotated(v3, 21) ^ v0
        v2 = rotated(v2, 32)
    }
}
