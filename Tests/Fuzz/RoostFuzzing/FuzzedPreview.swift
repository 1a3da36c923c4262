import NIOCore
import RoostModel

@testable import RoostPreviews

/// What a node reads to make a link preview: the same bytes as a picture, as a page, and as a link before a text.
enum FuzzedPreview {
    static func flaw(in bytes: [UInt8]) -> String? {
        if let image = RasterImage(ByteBuffer(bytes: bytes)), image.width == 0 || image.height == 0 {
            return "\(image) has no pixels"
        }
        if let page = PageSummary(bytes, contentType: "text/html"), page.title == "" || page.description == "" {
            return "\(page) has an empty text"
        }
        let text: String = String(decoding: bytes, as: UTF8.self)
        guard let link = WebLink(String(text.prefix { $0 != " " })) else { return nil }
        guard link.appears(in: link.text + " " + text) else { return "\(link) is not found in itself" }
        guard link.requestURL.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) else { return "\(link) is not ASCII" }
        // Encoding can make a link too long.
        return WebLink(link.requestURL)?.host ?? link.host == link.host ? nil : "\(link) has two hosts"
    }
}
