internal import NIOCore
package import RoostCore
internal import RoostSystem

/// Converts a value's binary encoding to and from base64url, so that it can be used in a URL, for example as a cursor.
extension BinaryCodable {
    package var base64URL: String { Base64URL.encode(Array(encoded.readableBytesView)) }

    package init?(base64URL text: String) {
        guard let bytes = Base64URL.buffer(Array(text.utf8)[...]), let value = try? Self.decoded(bytes) else {
            return nil
        }
        self = value
    }
}
