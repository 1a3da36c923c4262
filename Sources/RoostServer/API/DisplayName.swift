/// A name for display that need not be unique, such as a group's.
enum DisplayName {
    /// Characters, and bytes of UTF-8.
    static let maxLength = 256
    static let maxBytes = 1_024
    static let rule =
        "1 to \(maxLength) characters, at most \(maxBytes) bytes, not all of them invisible, and no control characters, "
        + "line breaks or direction marks"

    /// The name appears inline, so it must not break the line or reverse other text. Joiners and variation selectors
    /// are allowed, because emoji, Persian and Indic scripts need them.
    static func isAllowed(_ name: String) -> Bool {
        guard name.utf8.count <= maxBytes, name.count <= maxLength else { return false }
        var isVisible = false
        for scalar in name.unicodeScalars {
            let properties = scalar.properties
            switch properties.generalCategory {
            case .control, .lineSeparator, .paragraphSeparator: return false
            default: if properties.isBidiControl || properties.isNoncharacterCodePoint { return false }
            }
            if !properties.isWhitespace, !properties.isDefaultIgnorableCodePoint { isVisible = true }
        }
        return isVisible
    }
}
