/// Places the ids that every message looks up in a `Dictionary` or `Set`, at a fraction of the cost of `Hasher`.
///
/// Swift's collections ask a key for `_rawHashValue(seed:)`, and use `hash(into:)` only if it has none of its own. A key
/// with several parts passes the value of each part as the seed of the next.
///
/// Clients choose some of these ids, so the function has a secret, as `Hasher` does. Its values differ in each process,
/// and no decision may depend on them: use `StableHash` for that.
package enum TableHash {
    /// These words come from the secret that the Swift runtime draws when the process starts.
    private static let secret: (UInt64, UInt64, UInt64) = (secretWord(0), secretWord(1), secretWord(2) | 1)

    package static func of(_ first: UInt64, _ second: UInt64 = 0, seed: Int) -> Int {
        let secret: (UInt64, UInt64, UInt64) = Self.secret
        let mixed: UInt64 = foldedProduct(first ^ secret.0 ^ UInt64(truncatingIfNeeded: seed), second ^ secret.1)
        // A table uses only the lowest bits, and the second round spreads every bit of the input over them.
        return Int(truncatingIfNeeded: foldedProduct(mixed, secret.2))
    }

    /// Hashes a text of ASCII by its bytes. Other texts can be equal although their bytes differ, so they go to `Hasher`.
    static func of(_ text: String, seed: Int) -> Int {
        var hash: Int = seed
        var word: UInt64 = 1
        var all: UInt8 = 0
        // A string's own iterator finds out for each byte how the string is stored.
        var text: String = text
        text.withUTF8 { bytes in
            for byte in bytes {
                if word >> 56 != 0 { (hash, word) = (of(word, seed: hash), 1) }
                (word, all) = (word << 8 | UInt64(byte), all | byte)
            }
        }
        return all < 0x80 ? of(word, seed: hash) : text._rawHashValue(seed: seed)
    }

    private static func secretWord(_ number: Int) -> UInt64 {
        UInt64(truncatingIfNeeded: number._rawHashValue(seed: 0))
    }

    private static func foldedProduct(_ a: UInt64, _ b: UInt64) -> UInt64 {
        let (high, low): (UInt64, UInt64) = a.multipliedFullWidth(by: b)
        return high ^ low
    }
}

extension UUID128 {
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(high, low, seed: seed) }
}

extension Identifier {
    @inlinable
    public func _rawHashValue(seed: Int) -> Int { uuid._rawHashValue(seed: seed) }
}

extension SessionID {
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(value, seed: seed) }
}

extension NodeID {
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(name, seed: seed) }
}

extension DeviceID {
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(text, seed: seed) }
}
