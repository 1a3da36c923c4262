internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostServer

/// The code that a signed-in device shows: 50 random bits in ten symbols of Crockford's base 32.
struct DeviceLinkCode: Equatable {
    private static let alphabet: [Character] = Array("0123456789ABCDEFGHJKMNPQRSTVWXYZ")
    /// The alphabet lacks these letters, because people mistake them for digits.
    private static let lookalikes: [Character: Character] = ["O": "0", "I": "1", "L": "1"]
    private static let length: Int = 10
    /// No typed code has nearly as many bytes.
    private static let maxTypedBytes: Int = 128

    private let symbols: String

    static func random() -> Self {
        Self(symbols: String(randomBytes(length).map { alphabet[Int($0) % alphabet.count] }))
    }

    private init(symbols: String) { self.symbols = symbols }

    /// Takes the digits of any script, and ignores case, spaces and hyphens. Returns nil if the text is not a code.
    init?(typed: String) {
        guard typed.utf8.count <= Self.maxTypedBytes else { return nil }
        let plain = OneTimeCode(typed).text.uppercased().map { Self.lookalikes[$0] ?? $0 }
        guard plain.count == Self.length, plain.allSatisfy(Self.alphabet.contains) else { return nil }
        symbols = String(plain)
    }

    /// The code as it is shown, in two groups.
    var text: String { "\(symbols.prefix(Self.length / 2))-\(symbols.suffix(Self.length / 2))" }
    /// Nodes store only this hash.
    var id: InviteID { OneTimeCode(symbols).hash }
}
