internal import Foundation

/// The URL of a Web Push subscription. Any user can name any URL, so none is trusted.
struct WebPushEndpoint {
    private static let apple = "https://web.push.apple.com"
    private static let browserServices: Set = [
        apple, "https://fcm.googleapis.com", "https://updates.push.services.mozilla.com",
    ]

    /// As RFC 6454 writes it.
    let origin: String

    /// Nil unless it is an HTTPS URL without credentials or a private address. Names are judged when they are connected.
    init?(_ text: String, allowPrivate: Bool) {
        guard (try? OutboundClient.check(text, allowPrivate: allowPrivate)) != nil,
            text.utf8.allSatisfy({ (0x21...0x7e).contains($0) }), let url = URLComponents(string: text),
            url.user == nil,
            let scheme = url.scheme?.lowercased(), scheme == "https" || allowPrivate,
            let host = url.encodedHost?.lowercased()
        else { return nil }
        let port = url.port.flatMap { $0 == (scheme == "https" ? 443 : 80) ? nil : ":\($0)" }
        origin = "\(scheme)://\(host)\(port ?? "")"
    }

    var isBrowserService: Bool { Self.browserServices.contains(origin) }
    /// Safari ends a subscription after a few pushes that show nothing.
    var toleratesSilentPushes: Bool { origin != Self.apple }
}
