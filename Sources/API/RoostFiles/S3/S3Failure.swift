internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI

/// Why a request to S3 has failed, or a request for the keys that sign such requests.
package struct S3Failure: Error, Equatable, CustomStringConvertible {
    package enum Kind {
        /// Another attempt may succeed.
        case temporary
        /// The request may succeed with newer keys.
        case staleKeys
        case refused
        /// No request was made: the settings or the environment are wrong.
        case setup
    }

    private static let temporaryStatuses = [408, 429, 500, 502, 503, 504]
    /// The error codes that are worth a retry. They may come with any HTTP status, even 200.
    private static let temporaryCodes = ["InternalError", "RequestTimeout", "ServiceUnavailable", "SlowDown"]
    private static let staleKeyCodes = [
        "ExpiredToken", "InvalidAccessKeyId", "InvalidToken", "InvalidTokenId", "SignatureDoesNotMatch",
        "TokenRefreshRequired",
    ]
    private static let maxQuotedCharacters = 400

    package let kind: Kind
    package let description: String
    /// The element `Code` of the error response, such as `NoSuchBucket`.
    private(set) var code = ""

    init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }

    /// - Parameter action: what has failed, in words for the description.
    init(_ action: String, error: OutboundError) {
        switch error {
        case .invalidURL, .privateAddress, .responseTooLarge: self.init(.refused, "\(action): \(error)")
        default: self.init(.temporary, "\(action): \(error)")
        }
    }

    /// - Parameter region: the region that the request was signed for. If the bucket is in another region, the
    ///   description names that one.
    init(_ action: String, answer response: OutboundResponse, region: String? = nil) {
        let document = XMLText(response.body)
        let code = document["Code"] ?? ""
        var text = code.isEmpty ? "\(response.status)" : "\(response.status) \(code)"
        if let message = document["Message"], !message.isEmpty { text += ": \(message)" }
        var line = "\(action): \(Self.quoted(text))"
        let named = document["Region"] ?? response.headers.first(name: "x-amz-bucket-region")
        if let region, let named, !named.isEmpty, named != region {
            line += " (set the region to \(Self.quoted(named)), not \(region))"
        }
        let isTemporary = Self.temporaryStatuses.contains(response.status) || Self.temporaryCodes.contains(code)
        self.init(isTemporary ? .temporary : Self.staleKeyCodes.contains(code) ? .staleKeys : .refused, line)
        self.code = code
    }

    /// Shortens a text from another server and replaces its control characters, so that it fits on one line of a log.
    private static func quoted(_ text: String) -> String {
        let scalars = text.unicodeScalars.prefix(maxQuotedCharacters)
        return scalars.map { $0.properties.generalCategory == .control ? " " : String($0) }.joined()
    }
}

/// Reads as much XML as the responses of S3 and of AWS's token service (STS) need: elements without attributes, which
/// are found by their name at any depth.
struct XMLText {
    private static let entities = [
        ("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#34;", "\""), ("&apos;", "'"), ("&#39;", "'"),
        ("&amp;", "&"),
    ]

    private let text: Substring

    init(_ body: ByteBuffer) { text = String(buffer: body)[...] }
    private init(text: Substring) { self.text = text }

    /// The text of the first element with this name.
    subscript(name: String) -> String? {
        guard let start = text.firstRange(of: "<\(name)>")?.upperBound else { return nil }
        return Self.entities.reduce(String(text[start...].prefix { $0 != "<" })) { $0.replacing($1.0, with: $1.1) }
    }

    /// Splits the document before each element with this name, and returns one section for each such element.
    func sections(_ name: String) -> [XMLText] {
        text.split(separator: "<\(name)>", omittingEmptySubsequences: false).dropFirst().map { XMLText(text: $0) }
    }
}
