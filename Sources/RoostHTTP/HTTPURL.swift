internal import Foundation

/// An `http` or `https` URL, split into where to connect and what to ask for.
package struct HTTPURL: Sendable {
    package struct Origin: Hashable, Sendable {
        /// In lower case, and without the brackets of an IPv6 address.
        package let host: String
        let port: Int
        let isSecure: Bool

        var hostHeader: String {
            (host.contains(":") ? "[\(host)]" : host) + (port == (isSecure ? 443 : 80) ? "" : ":\(port)")
        }
    }

    package let origin: Origin
    /// Path and query. Their percent-encoding is kept, because signatures cover it.
    let target: String

    package init?(_ text: String) {
        guard let url = URL(string: text), let scheme = url.scheme?.lowercased(), ["http", "https"].contains(scheme),
            let host = url.host?.lowercased(), !host.isEmpty, host.utf8.allSatisfy({ (0x21...0x7e).contains($0) }),
            (1...65_535).contains(url.port ?? 80)
        else { return nil }
        let isSecure = scheme == "https"
        origin = Origin(host: host, port: url.port ?? (isSecure ? 443 : 80), isSecure: isSecure)
        let path = url.path(percentEncoded: true)
        target = (path.isEmpty ? "/" : path) + (url.query(percentEncoded: true).map { "?\($0)" } ?? "")
    }
}
