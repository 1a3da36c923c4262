import Foundation
import RoostModel
import Synchronization

/// What one Unicode scalar means to a search, which ignores case, accents and width. It follows from Unicode's
/// properties and from the characters' names, which Unicode never changes.
enum SearchFolding {
    enum Part: Sendable, Equatable {
        /// A letter or digit of a script that has spaces between its words.
        case letter(Unicode.Scalar)
        /// A character of a script without such spaces, or a symbol. A search may begin at any of them.
        case glyph(Unicode.Scalar)
        /// Belongs to the letter or glyph before it, as a vowel sign does.
        case mark(Unicode.Scalar)
        /// Space or punctuation.
        case gap
    }

    /// Korean has spaces, but names and compounds have none.
    private static let unspacedScripts = [
        "AHOM", "BALINESE", "BATAK", "BOPOMOFO", "BUGINESE", "HANGUL", "HENTAIGANA", "HIRAGANA", "IDEOGRAPHIC",
        "JAVANESE", "KATAKANA", "KHMER", "LAO", "MYANMAR", "NEW TAI", "TAI ", "THAI", "TIBETAN", "YI ",
    ]

    /// Letters that people type for each other, although Unicode does not relate them.
    private static let standIns: [Unicode.Scalar: String] = [
        "ð": "d", "þ": "th", "ə": "e", "ŋ": "n",
        // Persian yeh and keheh, alef maksura, teh marbuta, alef wasla, and the tatweel that stretches a word.
        "\u{6cc}": "\u{64a}", "\u{6a9}": "\u{643}", "\u{649}": "\u{64a}", "\u{629}": "\u{647}", "\u{671}": "\u{627}",
        "\u{640}": "",
    ]

    /// Folding takes microseconds, and texts repeat their characters. A full cache starts anew.
    private static let cache = Mutex<[UInt32: [Part]]>([:])
    private static let maxCached = 16_384

    /// Empty for what a search ignores.
    static func parts(of scalar: Unicode.Scalar) -> [Part] {
        cache.withLock { cache in
            if let known = cache[scalar.value] { return known }
            if cache.count == maxCached { cache = [:] }
            let parts = fold(scalar)
            cache[scalar.value] = parts
            return parts
        }
    }

    static func fold(_ scalar: Unicode.Scalar) -> [Part] {
        // Tags tell the flags of regions apart.
        if (0xe0020...0xe007f).contains(scalar.value) { return [.mark(scalar)] }
        if scalar.properties.isDefaultIgnorableCodePoint || scalar.properties.isEmojiModifier { return [] }
        if Emoji.isPictograph(scalar) { return [.glyph(scalar)] }
        let pieces = String(scalar).decomposedStringWithCompatibilityMapping.unicodeScalars
        return pieces.enumerated().flatMap { place, piece -> [Part] in
            // The vowel and the final consonant of a Korean syllable. Typed by itself, as in ㅠㅠ, one stands alone.
            if (0x1160...0x11ff).contains(piece.value), place > 0 || piece == scalar { return [.mark(piece)] }
            return parts(ofDecomposed: piece)
        }
    }

    private static func parts(ofDecomposed scalar: Unicode.Scalar) -> [Part] {
        let properties = scalar.properties
        switch properties.generalCategory {
        case .nonspacingMark, .spacingMark: return isAccent(properties.canonicalCombiningClass) ? [] : [.mark(scalar)]
        case .enclosingMark: return []
        case .otherSymbol, .currencySymbol: return scalar.isASCII ? [.gap] : [.glyph(scalar)]
        case .decimalNumber: return String(Int(properties.numericValue ?? 0)).unicodeScalars.map(Part.letter)
        // Apostrophes that count as letters, as in Ukrainian and Uzbek, are typed as plain ones too.
        case .modifierLetter where (0x2b9...0x2bf).contains(scalar.value): return [.gap]
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .letterNumber,
            .otherNumber:
            if properties.isIdeographic { return [.glyph(scalar)] }
            let name = properties.name ?? ""
            if unspacedScripts.contains(where: name.hasPrefix) { return [.glyph(scalar)] }
            // The way through upper case makes ß, ı and ς the same as ss, i and σ.
            let caseless = properties.lowercaseMapping.uppercased().lowercased()
            return caseless.unicodeScalars.flatMap { base(of: $0).unicodeScalars.map(Part.letter) }
        default: return [.gap]
        }
    }

    /// Accents, overlays, the nukta, and the vowel points of Hebrew and Arabic are often left out. Other marks, such as
    /// Thai tones and the voicing of kana, make another word.
    private static func isAccent(_ place: Unicode.CanonicalCombiningClass) -> Bool {
        place == .overlay || place == .nukta || (10...36).contains(place.rawValue) || place.rawValue >= 200
    }

    /// Some letters do not decompose, but their names tell their base: LATIN SMALL LETTER L WITH STROKE, … LIGATURE OE.
    private static func base(of letter: Unicode.Scalar) -> String {
        if let standIn = standIns[letter] { return standIn }
        let name = (letter.properties.name ?? "").split(separator: " ").prefix { $0 != "WITH" }
        guard name.first == "LATIN", let base = name.last(where: { $0.count <= 2 }) else { return String(letter) }
        return base.lowercased()
    }
}
