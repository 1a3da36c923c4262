import RoostBase
import Testing

@Suite struct TableHashTests {
    /// The secret differs in each process, so the bound is one that chance does not reach: a random function puts at
    /// most about 8 of these ids into one bucket.
    @Test(arguments: [0, 20, 52]) func idsThatDifferInFewBitsSpreadOverATable(shift: UInt64) {
        for isHigh in [true, false] {
            var buckets: [Int] = Array(repeating: 0, count: 4_096)
            for number in 0..<4_096 as Range<UInt64> {
                let id: UUID128 = UUID128(high: isHigh ? number << shift : 0, low: isHigh ? 0 : number << shift)
                buckets[UserID(id)._rawHashValue(seed: 0) & 4_095] += 1
            }
            #expect(buckets.allSatisfy { $0 < 64 })
        }
    }

    /// Tables of the same order would take quadratic time to fill one from another.
    @Test func theSeedChangesTheValue() {
        #expect(UUID128.zero._rawHashValue(seed: 1) != UUID128.zero._rawHashValue(seed: 2))
    }
}
