internal import Foundation
internal import NIOCore
internal import RoostAPI

/// The URL of a Web Push subscription. Any user can name any URL, so none is trusted.
struct WebPushEndpoint {
    private static let apple = "https://web.push.apple.com"
    private static let browserServices: Set = [
        apple, "https://fcm.googleapis.com", "https://updates.push.services.mozilla.com",
    ]

    /// As RFC 6454 writes it.
    let origin: String
    private let host: String
    /// The parts of path and query that are long enough to identify the subscription.
    private let secrets: [Substring]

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
        self.host = host
        secrets = (url.percentEncodedPath + "?" + (url.percentEncodedQuery ?? "")).split { "/?&=".contains($0) }
            .filter { $0.count >= 16 }
    }

    /// Whether the host is the push service of Chrome, Firefox, Safari or Edge.
    static func isBrowserMakers(_ name: String) -> Bool {
        let others = ["push.services.mozilla.com", "push.apple.com", "notify.windows.com"]
        return host(name, isIn: ["fcm.googleapis.com", "jmt17.google.com"] + others)
    }

    private static func host(_ name: String, isIn domains: [String]) -> Bool {
        domains.contains { name == $0 || name.hasSuffix("." + $0) }
    }

    var isGoogle: Bool { Self.host(host, isIn: ["googleapis.com", "google.com"]) }
    /// FCM delays messages with a `Topic` by minutes after a burst of 20, and keeps only four topics for a device.
    var takesTopics: Bool { !isGoogle }
    /// Browsers allow only a few pushes that show nothing, and those are better spent on taking notifications back.
    var takesBadgeCorrections: Bool { !Self.isBrowserMakers(host) }
    var isBrowserService: Bool { Self.browserServices.contains(origin) }
    /// Safari ends a subscription after a few pushes that show nothing.
    var toleratesSilentPushes: Bool { origin != Self.apple }

    /// The start of a refusal's body, to end a log line with: printable, and without the subscription.
    func reason(in body: ByteBuffer) -> String {
        let words = body.readableBytesView.prefix(4_096).split { !(0x21...0x7e).contains($0) }
        let line = words.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
        return line.isEmpty
            ? "" : ": " + secrets.reduce(line) { $0.replacingOccurrences(of: $1, with: "…") }.prefix(200)
    }
}
