/// What a page says about itself in its Open Graph tags. Twitter's tags, the title and the description fill the gaps.
struct PageSummary: Equatable {
    var title: String?
    var description: String?
    /// The address of the picture, which may be relative.
    var image: String?
    /// The address that `image` is relative to, if it is not the page's own.
    var base: String?

    /// A longer text is cut off before it is decoded.
    private static let maxTextBytes: Int = 8_192
    private static let titles: [String] = ["og:title", "twitter:title", "<title>"]
    private static let descriptions: [String] = ["og:description", "twitter:description", "description"]
    private static let images: [String] = [
        "og:image", "og:image:secure_url", "og:image:url", "twitter:image", "twitter:image:src",
    ]
    private static let keys: Set<String> = Set(titles + descriptions + images + ["<base>", "<charset>"])
    private static let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]

    /// Returns nil for a page that is not in UTF-8, has no Open Graph tags, or says nothing in them.
    /// - Parameter contentType: the header, whose `charset` overrides that of the page.
    init?(_ page: [UInt8], contentType: String) {
        guard let found = Self.fields(of: page) else { return nil }
        let charset: String? = Self.charset(in: contentType) ?? found["<charset>"].map(Self.lowercased)
        guard page.starts(with: Self.byteOrderMark) || ["utf-8", "utf8", "us-ascii"].contains(charset ?? "utf-8")
        else { return nil }
        // Many pages name no encoding, or the wrong one. Only their bytes show it.
        let texts: [String: String] = found.compactMapValues { HTMLEntities.decode(Self.shortened($0)) }
        guard texts.count == found.count else { return nil }
        func first(of keys: [String]) -> String? {
            let words: [[Substring]] = keys.compactMap { texts[$0]?.split(whereSeparator: \.isWhitespace) }
            return words.first { !$0.isEmpty }?.joined(separator: " ")
        }
        (title, description) = (first(of: Self.titles), first(of: Self.descriptions))
        (image, base) = (first(of: Self.images), first(of: ["<base>"]))
        if title == nil, description == nil, image == nil { return nil }
    }

    /// Finds the first value of each of `keys`. Some sites send their tags late, so the body is read too.
    private static func fields(of page: [UInt8]) -> [String: ArraySlice<UInt8>]? {
        var found: [String: ArraySlice<UInt8>] = [:]
        var (hasOpenGraph, isPastPicture): (Bool, Bool) = (false, false)
        func note(_ key: String, _ value: ArraySlice<UInt8>?) {
            if keys.contains(key), found[key] == nil, value?.isEmpty == false { found[key] = value }
        }
        for tag in HTMLTags(page, attributes: ["property", "name", "content", "charset", "http-equiv", "href"]) {
            if Task.isCancelled { return nil }
            switch tag.name {
            // An inline picture has titles of its own.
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
                    hasOpenGraph = hasOpenGraph || key.hasPrefix("og:")
                    note(key, content)
                }
            default: break
            }
        }
        return hasOpenGraph ? found : nil
    }

    private static func charset(in contentType: String) -> String? {
        let words: [Substring] = contentType.lowercased().split { "; =\"',".contains($0) }
        return words.drop { $0 != "charset" }.dropFirst().first.map(String.init)
    }

    private static func lowercased(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.drop { $0 == 0x20 }.prefix(100), as: UTF8.self).lowercased()
    }

    /// Ends between two characters of UTF-8, which have at most four bytes.
    private static func shortened(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        bytes.prefix(maxTextBytes + bytes.dropFirst(maxTextBytes).prefix(3).prefix { $0 & 0xc0 == 0x80 }.count)
    }
}
