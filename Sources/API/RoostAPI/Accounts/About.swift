internal import RoostChat
internal import RoostHTTPServer

/// Checks the `about` text of a profile, in which users write a few words about themselves.
package enum About {
    static let maxLength: Int = 256

    /// Returns the text without control characters and surrounding white space, or nil if nothing visible is left.
    /// - Throws: 400 if the text is too long.
    package static func checked(_ text: String) throws -> String? {
        guard let rest = DisplayName.cleaned(lines: text) else { return nil }
        guard rest.utf8.count <= StateLimits.aboutBytes, rest.count <= maxLength else {
            throw Problem.invalid("about must have at most \(maxLength) characters and \(StateLimits.aboutBytes) bytes")
        }
        return rest
    }
}
