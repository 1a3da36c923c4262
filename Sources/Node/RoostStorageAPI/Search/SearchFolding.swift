import Foundation
import RoostModel
import Synchronization

/// *Folds* a Unicode scalar into the form in which a search compares it, which ignores case, accents and width. The
/// result follows from Unicode's properties and from the characters' names, which Unicode never changes.
enum SearchFolding {
    enum Part: Sendable, Equatable {
        /// A letter or digit of a script that has spaces between its words.
        case letter(Unicode.Scalar)
        /// A character of a script without spaces between its words, or a symbol. A match may begin at any glyph.
        case glyph(Unicode.Scalar)
        /// A sign that belongs to the letter or glyph before it, such as a vowel sign.
        case mark(Unicode.Scalar)
        /// A space or a punctuation mark, which separates words.
        case gap
    }

    /// The beginnings of the Unicode names of characters that are treated as glyphs. Korean (Hangul) is included
    /// although it has spaces, because its names and compound words have none.
    private static let unspacedScripts = [
        "AHOM", "BALINESE", "BATAK", "BOPOMOFO", "BUGINESE", "HANGUL", "HENTAIGANA", "HIRAGANA", "IDEOGRAPHIC",
        "JAVANESE", "KATAKANA", "KHMER", "LAO", "MYANMAR", "NEW TAI", "TAI ", "THAI", "TIBETAN", "YI ",
    ]

    /// Replacements for letters that people type in place of each other, although Unicode does not relate them.
    private static let standIns: [Unicode.Scalar: String] = [
        "ð": "d", "þ": "th", "ə": "e", "ŋ": "n",
        // These are the Persian yeh and keheh, the alef maksura, the teh marbuta, the alef wasla, and the tatweel,
        // which only stretches a word.
        "\u{6cc}": "\u{64a}", "\u{6a9}": "\u{643}", "\u{649}": "\u{64a}", "\u{629}": "\u{647}", "\u{671}": "\u{627}",
        "\u{640}": "",
    ]

    /// The results of `fold` by scalar value. Folding takes microseconds, and texts repeat their characters. When the
    /// cache is full, it is emptied.
    private static let cache = Mutex<[UInt32: [Part]]>([:])
    private static let maxCached = 16_384

    /// Returns the folded form of a scalar, which is empty if a search ignores the scalar.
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
        // Unicode's tag characters are kept, because they tell the flag emoji of regions apart.
        if (0xe0020...0xe007f).contains(scalar.value) { return [.mark(scalar)] }
        if scalar.properties.isDefaultIgnorableCodePoint || scalar.properties.isEmojiModifier { return [] }
        if Emoji.isPictograph(scalar) { return [.glyph(scalar)] }
        let pieces = String(scalar).decomposedStringWithCompatibilityMapping.unicodeScalars
        return pieces.enumerated().flatMap { place, piece -> [Part] in
            // The vowel and the final consonant of a Korean syllable belong to its first consonant. But a vowel that is
            // typed by itself, as in ㅠㅠ, is a glyph of its own.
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
        // Some apostrophes count as letters, as in Ukrainian and Uzbek. People also type plain apostrophes for them, so
        // they separate words as plain apostrophes do.
        case .modifierLetter where (0x2b9...0x2bf).contains(scalar.value): return [.gap]
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .letterNumber,
            .otherNumber:
            if properties.isIdeographic { return [.glyph(scalar)] }
            let name = properties.name ?? ""
            if unspacedScripts.contains(where: name.hasPrefix) { return [.glyph(scalar)] }
            // Converting to upper case and back makes ß, ı and ς the same as ss, i and σ.
            let caseless = properties.lowercaseMapping.uppercased().lowercased()
            return caseless.unicodeScalars.flatMap { base(of: $0).unicodeScalars.map(Part.letter) }
        default: return [.gap]
        }
    }

    /// Returns whether a search ignores the marks of this combining class. People often leave out accents, overlays,
    /// the nukta, and the vowel points of Hebrew and Arabic. Other marks, such as Thai tones and the voicing of kana,
    /// make a different word.
    private static func isAccent(_ place: Unicode.CanonicalCombiningClass) -> Bool {
        place == .overlay || place == .nukta || (10...36).contains(place.rawValue) || place.rawValue >= 200
    }

    /// Returns the base letters of a letter that Unicode does not decompose. Its name often tells them: LATIN SMALL
    /// LETTER L WITH STROKE becomes "l", and LATIN SMALL LIGATURE OE becomes "oe".
    private static func base(of letter: Unicode.Scalar) -> String {
        if let standIn = standIns[letter] { return standIn }
        let name = (letter.properties.name ?? "").split(separator: " ").prefix { $0 != "WITH" }
        guard name.first == "LATIN", let base = name.last(where: { $0.count <= 2 }) else { return String(letter) }
        return base.lowercased()
    }
}
