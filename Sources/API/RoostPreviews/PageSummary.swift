/// What a page says about itself in its Open Graph tags. Where those are missing, Twitter's tags, the `<title>` and the
/// meta description are used instead.
struct PageSummary: Equatable {
    var title: String?
    var description: String?
    /// The URL of the picture, which may be relative.
    var image: String?
    /// The URL that `image` is relative to, if it is not the page's own URL.
    var base: String?

    /// The most bytes that are kept of a tag's text. A longer text is cut off before it is decoded.
    private static let maxTextBytes: Int = 8_192
    private static let titles: [String] = ["og:title", "twitter:title", "<title>"]
    private static let descriptions: [String] = ["og:description", "twitter:description", "description"]
    private static let images: [String] = [
        "og:image", "og:image:secure_url", "og:image:url", "twitter:image", "twitter:image:src",
    ]
    private static let keys: Set<String> = Set(titles + descriptions + images + ["<base>", "<charset>"])

    /// Creates an empty summary, for a link that leads to a picture instead of a page.
    init() {}

    /// Returns nil for a page that says nothing about itself.
    /// - Parameter contentType: the response's `Content-Type` header, whose `charset` overrides the one that the page
    ///   declares.
    init?(_ page: [UInt8], contentType: String) {
        guard let texts = Self.texts(of: page, contentType: contentType) else { return nil }
        func first(of keys: [String]) -> String? {
            let words: [[Substring]] = keys.compactMap { texts[$0]?.split(whereSeparator: \.isWhitespace) }
            return words.first { !$0.isEmpty }?.joined(separator: " ")
        }
        title = first(of: Self.titles)
        description = first(of: Self.descriptions)
        image = first(of: Self.images)
        base = first(of: ["<base>"])
        if title == nil, description == nil, image == nil { return nil }
    }

    /// Decodes the page in the encoding that it declares, or else as UTF-8. A text that is not valid is left out.
    private static func texts(of page: [UInt8], contentType: String) -> [String: String]? {
        guard let found = fields(of: page) else { return nil }
        let label = PageEncoding.label(ofMark: page) ?? charset(in: contentType) ?? found["<charset>"].map(lowercased)
        let converted = label.flatMap { PageEncoding.utf8(of: page, labelled: $0) }.flatMap(fields)
        return (converted ?? found).compactMapValues { HTMLEntities.decode(shortened($0)) }
    }

    /// Finds the first value for each of `keys`. Some sites put their meta tags after `<head>`, so the whole page is
    /// read.
    private static func fields(of page: [UInt8]) -> [String: ArraySlice<UInt8>]? {
        var found: [String: ArraySlice<UInt8>] = [:]
        var isPastPicture = false
        func note(_ key: String, _ value: ArraySlice<UInt8>?) {
            if keys.contains(key), found[key] == nil, value?.isEmpty == false { found[key] = value }
        }
        for tag in HTMLTags(page, attributes: ["property", "name", "content", "charset", "http-equiv", "href"]) {
            if Task.isCancelled { return nil }
            switch tag.name {
            // An inline SVG picture has `<title>` elements of its own, which are not the page's title.
            case "svg": isPastPicture = true
            case "title" where !isPastPicture: note("<title>", tag.text)
            case "base": note("<base>", tag.attributes["href"])
            case "meta":
                let content: ArraySlice<UInt8> = tag.attributes["content"] ?? []
                note("<charset>", tag.attributes["charset"])
                if tag.attributes["http-equiv"].map(lowercased) == "content-type" {
                    note("<charset>", charset(in: lowercased(content)).map { ArraySlice($0.utf8) })
                }
                for key in ["property", "name"].compactMap({ tag.attributes[$0] }).map(lowercased) {
                    note(key, content)
                }
            default: break
            }
        }
        return found
    }

    private static func charset(in contentType: String) -> String? {
        let words: [Substring] = contentType.lowercased().split { "; =\"',".contains($0) }
        return words.drop { $0 != "charset" }.dropFirst().first.map(String.init)
    }

    private static func lowercased(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.drop { $0 == 0x20 }.prefix(100), as: UTF8.self).lowercased()
    }

    /// Cuts the text to about `maxTextBytes`. Up to three more bytes are kept, so that no UTF-8 character is split.
    private static func shortened(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        bytes.prefix(maxTextBytes + bytes.dropFirst(maxTextBytes).prefix(3).prefix { $0 & 0xc0 == 0x80 }.count)
    }
}
