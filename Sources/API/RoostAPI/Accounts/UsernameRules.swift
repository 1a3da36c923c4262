internal import Foundation
internal import RoostChat
internal import RoostConfig
package import RoostModel

/// Validates and normalises usernames. User ids derive from the result, so this must be the only place that does it.
///
/// Names are mapped by NFKC (UAX #15) and case folding, which unifies at least as much as PRECIS UsernameCaseMapped
/// (RFC 8265, 3.3). Only assigned code points are allowed, because only their mapping is stable.
package enum UsernameRules {
    /// Characters.
    package static let maxLength = 64
    /// Bytes of UTF-8, before and after mapping. It bounds the work that one name can cause.
    package static let maxBytes = 256

    /// The normalised name, or nil if it is not allowed.
    package static func fold(_ name: String) -> String? {
        guard !name.isEmpty, name.utf8.count <= maxBytes else { return nil }
        // Most names are ASCII, and the patterns take all of those.
        let isPlain = name.utf8.allSatisfy { (0x21...0x7e).contains($0) }
        guard let folded = isPlain ? name.lowercased() : map(name), folded.count <= maxLength,
            isPlain || isAllowed(folded), !AccountRecord.isExternal(folded)
        else { return nil }
        // Refuse names that look like a user id, with or without hyphens.
        let isID = UUID128(folded) != nil || folded.utf8.count == 32 && folded.allSatisfy(\.isHexDigit)
        return isID ? nil : folded
    }

    @Sendable
    package static func userID(of name: String) -> UserID? {
        guard let colon = name.firstIndex(of: ":") else { return fold(name).map { UserID(foldedUsername: $0) } }
        // `issuer:subject` is not mapped: subjects that differ only in case are different people.
        let (issuer, subject) = (String(name[..<colon]), String(name[colon...].dropFirst()))
        guard name.utf8.count <= maxBytes, ConfigFile.isName(issuer), DisplayName.isAllowed(subject) else { return nil }
        return UserID(foldedUsername: "\(issuer)\n\(subject)")
    }

    /// Whom an id or a username names.
    package static func userID(named text: String) -> UserID? { UserID(text) ?? userID(of: text) }

    /// The name for display: as typed, in NFKC.
    package static func shown(_ name: String) -> String { name.precomposedStringWithCompatibilityMapping }

    private static func map(_ name: String) -> String? {
        let normal = name.precomposedStringWithCompatibilityMapping
        // One character may become eighteen.
        guard normal.utf8.count <= maxBytes else { return nil }
        let folded = normal.folding(options: .caseInsensitive, locale: nil)
        // Folding the Turkish capital İ gives an i with a second, invisible dot. Drop it.
        var seen = String.UnicodeScalarView()
        for scalar in folded.unicodeScalars {
            if scalar == "\u{307}", seen.last?.properties.isSoftDotted == true { continue }
            seen.append(scalar)
        }
        let mapped = UsernameSigns.replaced(in: String(seen)).precomposedStringWithCompatibilityMapping
        return mapped.utf8.count <= maxBytes ? mapped : nil
    }

    private static func isAllowed(_ name: String) -> Bool {
        guard let patterns else { return false }
        let parts = name.decomposedStringWithCanonicalMapping
        let whole = NSRange(location: 0, length: parts.utf16.count)
        return patterns.allSatisfy { $0.firstMatch(in: parts, range: whole) != nil }
    }

    /// Matched against the decomposed name. ICU knows each character's script and direction.
    private static let patterns = try? [characters, scripts, direction].map {
        try NSRegularExpression(pattern: #"\A(?:\#($0))\z"#)
    }

    /// Letters, marks and digits that can be seen, and printable ASCII, with single spaces between: the IdentifierClass of
    /// RFC 8264, 4.2. No mark twice in a row: one would hide the other (UTS #39, 5.4). None without a letter before it, nor
    /// marks of Chinese and Japanese on other letters.
    private static let characters = {
        let character = #"[[!-~\p{L}\p{Mn}\p{Mc}\p{Nd}]--[\p{Default_Ignorable_Code_Point}]]"#
        let misplaced = [
            #"(?:^| )\p{M}"#, #"[^\p{sc=Han}\p{M}][\x{302A}-\x{302F}]"#,
            #"[^\p{sc=Hira}\p{sc=Kana}\p{M}][\x{3099}\x{309A}]"#,
        ].joined(separator: "|")
        return #"(?!.*(?:(\p{Mn})\1|\#(misplaced)))\#(character)+(?: \#(character)+)*"#
    }()

    /// Latin, Greek and Cyrillic have letters that look the same. So a name with any of them is in that script alone;
    /// Latin goes with Chinese, Japanese and Korean as well ("highly restrictive", UTS #39, 5.2).
    private static let scripts = {
        func only(_ scripts: String...) -> String {
            "[" + (scripts + ["Common", "Inherited"]).map { #"\p{scx=\#($0)}"# }.joined() + "]*"
        }
        let others = #"[^\p{scx=Latin}\p{scx=Greek}\p{scx=Cyrillic}]*"#
        let latin = only("Latin", "Han", "Hiragana", "Katakana", "Bopomofo", "Hangul")
        return [latin, only("Greek"), only("Cyrillic"), others].joined(separator: "|")
    }()

    /// The Bidi Rule (RFC 5893, 2) for names with letters that are written from right to left, with spaces allowed.
    private static let direction = {
        let letter = #"\p{bc=R}\p{bc=AL}"#
        let inner = #"[\#(letter)\p{bc=AN}\p{bc=EN}\p{bc=ES}\p{bc=CS}\p{bc=ET}\p{bc=ON}\p{bc=BN}\p{bc=NSM}\p{bc=WS}]*"#
        let oneKindOfDigits = #"(?!.*\p{bc=EN}.*\p{bc=AN}|.*\p{bc=AN}.*\p{bc=EN})"#
        let rightToLeft =
            #"\#(oneKindOfDigits)[\#(letter)](?:\#(inner)[\#(letter)\p{bc=EN}\p{bc=AN}])?\p{bc=NSM}*"#
        // An apostrophe after a Hebrew letter is a geresh, which is part of that letter.
        return #"[^\#(letter)\p{bc=AN}]*|\#(rightToLeft)(?:(?<=\p{sc=Hebr})')?"#
    }()
}
