internal import RoostModel

/// Where a node listens to clients, as a URL says it: `http://host:port`, or `https://` where it speaks TLS.
public struct ServerAddress: Sendable, Hashable, CustomStringConvertible {
    public let host: String
    public let port: Int
    public let isSecure: Bool
    /// Where a proxy serves the node, such as `/chat`. It is empty, or has a slash at its start and none at its end.
    public let path: String

    package init(host: String, port: Int, isSecure: Bool = false) {
        self.host = host
        self.port = port
        self.isSecure = isSecure
        path = ""
    }

    /// Parses `http`, `https`, `ws` and `wss` URLs with a host, and optionally a port and a path. IPv6 addresses need
    /// brackets.
    public init?(_ url: String) {
        let schemes = ["http://", "ws://", "https://", "wss://"]
        guard let scheme = schemes.first(where: { url.lowercased().hasPrefix($0) }) else { return nil }
        isSecure = scheme.hasSuffix("s://") && scheme != "ws://"
        let rest = url.dropFirst(scheme.count).prefix { $0 != "/" }
        path = url[rest.endIndex...].split(separator: "/").map { "/\($0)" }.joined()
        guard path.utf8.allSatisfy({ (0x21...0x7e).contains($0) && !"?#".utf8.contains($0) }) else { return nil }
        var portText: Substring?
        if rest.hasPrefix("[") {
            guard let end = rest.firstIndex(of: "]") else { return nil }
            host = String(rest[rest.index(after: rest.startIndex)..<end])
            let after = rest[rest.index(after: end)...]
            guard after.isEmpty || after.hasPrefix(":") else { return nil }
            portText = after.isEmpty ? nil : after.dropFirst()
        } else if let colon = rest.firstIndex(of: ":") {
            host = String(rest[..<colon])
            portText = rest[rest.index(after: colon)...]
        } else {
            host = String(rest)
        }
        if let portText {
            guard let port = UInt16(portText), port > 0 else { return nil }
            self.port = Int(port)
        } else {
            port = isSecure ? 443 : 80
        }
        guard !host.isEmpty, !host.contains(where: { "/?#@ ".contains($0) || !$0.isASCII }) else { return nil }
    }

    /// `host:port`, as the Host header wants it.
    package var authority: String { RoostBase.authority(host: host, port: port) }
    public var description: String { "\(isSecure ? "https" : "http")://\(authority)\(path)" }
}
