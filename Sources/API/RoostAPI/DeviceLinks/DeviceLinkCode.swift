internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostSystem

/// The code that a signed-in device shows so that a new device can sign in. It has 50 random bits, written as ten
/// symbols of Crockford's base 32.
struct DeviceLinkCode: Equatable {
    private static let alphabet: [Character] = Array("0123456789ABCDEFGHJKMNPQRSTVWXYZ")
    /// Maps letters that people mistake for digits to those digits. The alphabet omits these letters.
    private static let lookalikes: [Character: Character] = ["O": "0", "I": "1", "L": "1"]
    private static let length: Int = 10
    /// The longest input that is parsed. It is far longer than any real code.
    private static let maxTypedBytes: Int = 128

    private let symbols: String

    static func random() -> Self {
        Self(symbols: String(randomBytes(length).map { alphabet[Int($0) % alphabet.count] }))
    }

    private init(symbols: String) { self.symbols = symbols }

    /// Parses a code as somebody has typed it. Accepts the digits of any script, and ignores case, spaces and hyphens.
    /// Returns nil if the text is not a code.
    init?(typed: String) {
        guard typed.utf8.count <= Self.maxTypedBytes else { return nil }
        let plain = OneTimeCode(typed).text.uppercased().map { Self.lookalikes[$0] ?? $0 }
        guard plain.count == Self.length, plain.allSatisfy(Self.alphabet.contains) else { return nil }
        symbols = String(plain)
    }

    /// The code as it is shown, in two groups.
    var text: String { "\(symbols.prefix(Self.length / 2))-\(symbols.suffix(Self.length / 2))" }
    /// The hash of the code. Nodes store only the hash, never the code.
    var id: InviteID { OneTimeCode(symbols).hash }
}
