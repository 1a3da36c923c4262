/// Lists the ways in which people may type a name when they search for it. Persian names have a zero-width non-joiner
/// between their parts, for which people also type a space. The web chat has the same rule in `text/names.js`.
package enum NameSpellings {
    /// Returns the spellings of a name, beginning with the name itself.
    package static func of(_ name: String) -> [String] {
        let parts = name.unicodeScalars.split(separator: "\u{200c}").map(String.init)
        return parts.count > 1 ? [name, parts.joined(separator: " ")] : [name]
    }
}
