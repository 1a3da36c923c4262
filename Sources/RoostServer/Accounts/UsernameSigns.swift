internal import Foundation

/// Knows the signs outside ASCII that belong to the spelling of names. Each is compared as what people type in its place,
/// so that it cannot make a second account whose name looks like the first.
enum UsernameSigns {
    /// Replaces the signs that stand where their language uses them. All others stay, and get the name refused.
    static func replaced(in name: String) -> String {
        replacements.reduce(name) { name, replacement in
            let whole = NSRange(location: 0, length: name.utf16.count)
            return replacement.sign.stringByReplacingMatches(in: name, range: whole, withTemplate: replacement.standIn)
        }
    }

    private static let replacements: [(sign: NSRegularExpression, standIn: String)] = [
        // Joiners choose the shapes of Persian letters, and of Indic ones beside a virama (RFC 5892, appendix A).
        (#"(?<=[\p{scx=Arab}\p{ccc=9}])[\x{200C}\x{200D}]|\x{200D}(?=\p{ccc=9})"#, ""),
        // Japanese and Chinese separate the parts of a name with a dot, and Tibetan its syllables.
        (#"(?<=\p{sc=Tibt})\x{F0B}(?= |\z)"#, ""),
        (#"[\x{30FB}\x{2027}\x{F0B}]|(?<=\p{sc=Han})\x{B7}|\x{B7}(?=\p{sc=Han})"#, " "),
        // Catalan has a dot between two l.
        (between("l", #"\x{B7}"#), "."),
        // Phones write a curly apostrophe, and Hebrew has its own apostrophe, quotation mark and hyphen.
        (#"[\x{2018}\x{2019}]|(?<=\p{sc=Hebr})\x{5F3}"#, "'"),
        (between(#"\p{sc=Hebr}"#, #"\x{5F4}"#), "\""),
        (between(#"\p{sc=Hebr}"#, #"\x{5BE}"#), "-"),
    ].compactMap { pattern, standIn in (try? NSRegularExpression(pattern: pattern)).map { ($0, standIn) } }

    private static func between(_ letter: String, _ sign: String) -> String { "(?<=\(letter))\(sign)(?=\(letter))" }
}
