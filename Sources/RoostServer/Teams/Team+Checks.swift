internal import Foundation
internal import RoostChat

/// Requests and imports check a team's name and logo alike.
extension Team {
    private static let maxName: Int = 64
    private static let maxLogoBytes: Int = 32_768

    package static let nameRule: String = "name must have 1 to \(maxName) characters"
    package static let logoRule: String =
        "logo must be an https URL, or a data URL of a PNG, JPEG, WebP or GIF, of at most \(maxLogoBytes) bytes"

    package static func cleaned(name: String) -> String? {
        DisplayName.cleaned(name).flatMap { $0.count <= maxName ? $0 : nil }
    }

    /// Strangers are shown the logo, so it cannot be an upload.
    package static func isLogo(_ text: String) -> Bool {
        guard text.utf8.count <= maxLogoBytes else { return false }
        guard let head = text.prefixMatch(of: #/data:image/(?:png|jpeg|webp|gif);base64,/#) else {
            return text.wholeMatch(of: #/https://[!-~]+/#) != nil
        }
        return Data(base64Encoded: String(text[head.range.upperBound...]))?.isEmpty == false
    }
}
