internal import Foundation
internal import NIOCore

/// An `http` or `https` URL, split into where to connect and what to ask for.
package struct HTTPURL: Sendable {
    /// Tells a user which URLs are accepted.
    package static let rule: String = "the URL must start with http:// or https:// and name a host"

    package struct Origin: Hashable, Sendable {
        /// In lower case, and without the brackets of an IPv6 address.
        package let host: String
        package let port: Int
        package let isSecure: Bool

        /// Nil if the host is a name.
        var address: SocketAddress? { try? SocketAddress(ipAddress: host, port: port) }
        var authority: String { "\(bracketedHost):\(port)" }
        package var hostHeader: String { port == (isSecure ? 443 : 80) ? bracketedHost : authority }
        /// Percent-encoding can put any character into a host, and a proxy might read another host out of that.
        var isWellFormed: Bool { isHostName(host) || address != nil }

        private var bracketedHost: String { host.contains(":") ? "[\(host)]" : host }
    }

    package let origin: Origin
    /// Path and query. Their percent-encoding is kept, because signatures cover it.
    package let target: String
    /// User and password, as the value of a header (RFC 7617).
    let authorization: String?

    package init?(_ text: String) {
        guard let url = URL(string: text), let scheme = url.scheme?.lowercased(), ["http", "https"].contains(scheme),
            let host = url.host?.lowercased(), !host.isEmpty, host.utf8.allSatisfy({ (0x21...0x7e).contains($0) }),
            (1...65_535).contains(url.port ?? 80)
        else { return nil }
        let isSecure = scheme == "https"
        origin = Origin(host: host, port: url.port ?? (isSecure ? 443 : 80), isSecure: isSecure)
        let path = url.path(percentEncoded: true)
        target = (path.isEmpty ? "/" : path) + (url.query(percentEncoded: true).map { "?\($0)" } ?? "")
        let credentials = [url.user(percentEncoded: true), url.password(percentEncoded: true)].map {
            $0?.removingPercentEncoding ?? $0 ?? ""
        }.joined(separator: ":")
        authorization = credentials == ":" ? nil : "Basic " + Data(credentials.utf8).base64EncodedString()
    }
}

func isHostName(_ text: String) -> Bool {
    text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) }
}
