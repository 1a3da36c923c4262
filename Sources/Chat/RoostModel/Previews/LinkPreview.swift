/// The card that a message shows for a link. The message's sender supplies the card, and usually gets it from
/// `POST /api/previews`.
public struct LinkPreview: Sendable, Equatable, Decodable {
    /// The length of the longest title or description, in bytes of UTF-8.
    public static let maxTextBytes: Int = 1_024

    public let url: String
    /// The host of `url`. It is the only part that a sender cannot choose, so always show it.
    public let site: String
    public var title: String?
    public var description: String?
    /// A picture, which the message's readers download like an attachment.
    public var file: FileID?

    private enum CodingKeys: String, CodingKey {
        case url, site, title, description
        case file = "file_id"
    }

    /// Returns nil unless `url` is an `http` or `https` URL without a user name or password.
    public init?(url: String, title: String? = nil, description: String? = nil, file: FileID? = nil) {
        guard let link = WebLink(url) else { return nil }
        self.init(url: url, site: link.host, title: title, description: description, file: file)
    }

    package init(url: String, site: String, title: String?, description: String?, file: FileID?) {
        self.url = url
        self.site = site
        self.title = title
        self.description = description
        self.file = file
    }
}

extension LinkPreview: ValueWithPicture {
    package static var tag: UInt8 { 7 }
    package var payloadBytes: Int { [url, site, title, description].reduce(0) { $0 + ($1?.utf8.count ?? 0) } }
}

extension MessageDetails {
    public var preview: LinkPreview? {
        get { extensions[LinkPreview.self] }
        set { extensions[LinkPreview.self] = newValue }
    }
}
