/// Persian has a zero-width non-joiner between the parts of a name, where people also type a space. The web chat has
/// the same rule in `text/names.js`.
package enum NameSpellings {
    /// Returns the name itself first.
    package static func of(_ name: String) -> [String] {
        let parts = name.unicodeScalars.split(separator: "\u{200c}").map(String.init)
        return parts.count > 1 ? [name, parts.joined(separator: " ")] : [name]
    }
}
