internal import Foundation

/// Normalises the non-ASCII punctuation and joiners that belong to the spelling of names. Each such sign is compared as
/// the text that people type in its place, so that nobody can use it to create a second account whose name looks like
/// the first.
enum UsernameSigns {
    /// Replaces each sign that stands where its language uses it. All other signs stay, and make the username invalid.
    static func replaced(in name: String) -> String {
        replacements.reduce(name) { name, replacement in
            let whole = NSRange(location: 0, length: name.utf16.count)
            return replacement.sign.stringByReplacingMatches(in: name, range: whole, withTemplate: replacement.standIn)
        }
    }

    private static let replacements: [(sign: NSRegularExpression, standIn: String)] = [
        // Zero-width joiners and non-joiners choose the shapes of Persian letters, and of Indic letters beside a virama
        // (RFC 5892, appendix A).
        (#"(?<=[\p{scx=Arab}\p{ccc=9}])[\x{200C}\x{200D}]|\x{200D}(?=\p{ccc=9})"#, ""),
        // Japanese and Chinese separate the parts of a name with a dot, and Tibetan its syllables.
        (#"(?<=\p{sc=Tibt})\x{F0B}(?= |\z)"#, ""),
        (#"[\x{30FB}\x{2027}\x{F0B}]|(?<=\p{sc=Han})\x{B7}|\x{B7}(?=\p{sc=Han})"#, " "),
        // Catalan puts a middle dot between two letters l, as in "l·l".
        (between("l", #"\x{B7}"#), "."),
        // Phones write a curly apostrophe, and Hebrew has its own apostrophe, quotation mark and hyphen.
        (#"[\x{2018}\x{2019}]|(?<=\p{sc=Hebr})\x{5F3}"#, "'"),
        (between(#"\p{sc=Hebr}"#, #"\x{5F4}"#), "\""),
        (between(#"\p{sc=Hebr}"#, #"\x{5BE}"#), "-"),
    ].compactMap { pattern, standIn in (try? NSRegularExpression(pattern: pattern)).map { ($0, standIn) } }

    private static func between(_ letter: String, _ sign: String) -> String { "(?<=\(letter))\(sign)(?=\(letter))" }
}
