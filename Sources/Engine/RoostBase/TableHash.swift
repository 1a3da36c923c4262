/// A fast hash function for the ids that are looked up in a `Dictionary` or `Set` for every message. It costs a
/// fraction of what `Hasher` does.
///
/// Swift's collections ask a key for `_rawHashValue(seed:)`, and use `hash(into:)` only if the key does not implement
/// that method. A key with several parts passes the hash of each part as the seed of the next.
///
/// Clients choose some of these ids, so the function has a secret, as `Hasher` does. Its values therefore differ in
/// each process, and no decision may depend on them. Use `StableHash` where they must be the same everywhere.
///
/// The function is not cryptographic, and relies on clients never seeing its values or a table's order. `_rawHashValue`
/// is a public but undocumented part of `Hashable`. If Swift drops it, this type must go.
package enum TableHash {
    /// Three words that are derived from the random secret which the Swift runtime draws when the process starts.
    private static let secret: (UInt64, UInt64, UInt64) = (secretWord(0), secretWord(1), secretWord(2) | 1)

    package static func of(_ first: UInt64, _ second: UInt64 = 0, seed: Int) -> Int {
        let secret = Self.secret
        let mixed = foldedProduct(first ^ secret.0 ^ UInt64(truncatingIfNeeded: seed), second ^ secret.1)
        // A table uses only the lowest bits, and the second round spreads every bit of the input over them.
        return Int(truncatingIfNeeded: foldedProduct(mixed, secret.2))
    }

    /// Hashes an ASCII string by its bytes. Other strings can be equal although their bytes differ, so they are left to
    /// `Hasher`.
    static func of(_ text: String, seed: Int) -> Int {
        var hash = seed
        var word: UInt64 = 1
        var all: UInt8 = 0
        // `withUTF8` is faster than the string's iterator, which checks for each byte how the string is stored.
        var text = text
        text.withUTF8 { bytes in
            for byte in bytes {
                if word >> 56 != 0 {
                    hash = of(word, seed: hash)
                    word = 1
                }
                word = word << 8 | UInt64(byte)
                all |= byte
            }
        }
        return all < 0x80 ? of(word, seed: hash) : text._rawHashValue(seed: seed)
    }

    private static func secretWord(_ number: Int) -> UInt64 {
        UInt64(truncatingIfNeeded: number._rawHashValue(seed: 0))
    }

    private static func foldedProduct(_ a: UInt64, _ b: UInt64) -> UInt64 {
        let (high, low) = a.multipliedFullWidth(by: b)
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
    @usableFromInline
    package func _rawHashValue(seed: Int) -> Int { TableHash.of(value, seed: seed) }
}

extension NodeID {
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(name, seed: seed) }
}

extension DeviceID {
    public func _rawHashValue(seed: Int) -> Int { TableHash.of(text, seed: seed) }
}
