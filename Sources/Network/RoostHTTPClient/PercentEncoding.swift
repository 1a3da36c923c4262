internal import Foundation

/// Percent-encodes all but RFC 3986's unreserved characters: right for a query's value and for a path's segment.
package enum PercentEncoding {
    private static let unreserved = CharacterSet(
        charactersIn: "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~")

    package static func encode(_ text: String) -> String {
        // Foundation returns nil only for invalid Unicode, which a Swift string cannot hold.
        text.addingPercentEncoding(withAllowedCharacters: unreserved) ?? ""
    }
}
