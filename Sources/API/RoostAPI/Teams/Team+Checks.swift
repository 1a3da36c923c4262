internal import Foundation
internal import RoostChat

/// The checks of a team's name and logo, which requests and imports share.
extension Team {
    private static let maxName: Int = 64
    private static let maxLogoBytes: Int = 32_768

    package static let nameRule: String = "name must have 1 to \(maxName) characters"
    package static let logoRule: String =
        "logo must be an https URL, or a data URL of a PNG, JPEG, WebP or GIF, of at most \(maxLogoBytes) bytes"

    package static func cleaned(name: String) -> String? {
        DisplayName.cleaned(name).flatMap { $0.count <= maxName ? $0 : nil }
    }

    /// Returns whether the text is a valid logo: an HTTPS URL or a data URL. The logo cannot be an uploaded file,
    /// because people who are not signed in must be able to see it.
    package static func isLogo(_ text: String) -> Bool {
        guard text.utf8.count <= maxLogoBytes else { return false }
        guard let head = text.prefixMatch(of: #/data:image/(?:png|jpeg|webp|gif);base64,/#) else {
            return text.wholeMatch(of: #/https://[!-~]+/#) != nil
        }
        return Data(base64Encoded: String(text[head.range.upperBound...]))?.isEmpty == false
    }
}
