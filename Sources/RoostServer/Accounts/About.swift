internal import RoostChat

/// The few words that users write about themselves.
package enum About {
    static let maxLength: Int = 256

    /// The text without control characters and the white space around it, or nil if nothing visible is left.
    /// - Throws: 400 if it is too long.
    package static func checked(_ text: String) throws -> String? {
        guard let rest = DisplayName.cleaned(lines: text) else { return nil }
        guard rest.utf8.count <= StateLimits.aboutBytes, rest.count <= maxLength else {
            throw Problem.invalid("about must have at most \(maxLength) characters and \(StateLimits.aboutBytes) bytes")
        }
        return rest
    }
}
