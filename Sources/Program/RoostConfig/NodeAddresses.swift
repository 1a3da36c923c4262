internal import Foundation
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
package import RoostNode

/// The hosts and URLs of a node, which the node itself and every command derive from `cluster.json` in the same way.
extension ClusterConfig.Node {
    /// The host on which the client port and the peer port listen.
    package var boundHost: String { listenHost ?? host }

    /// Returns the URL of the client port itself, bypassing any proxy in front of it.
    package func directURL(_ security: ClusterConfig.Security) -> String {
        Self.url(host, clientPort, isSecure: security.clientCertificate != nil)
    }

    package func adminURL(_ security: ClusterConfig.Security) -> String {
        let admin = HostName(security.adminHost)
        let own = HostName(host)
        let isOwn =
            if Self.isWildcard(admin.text) {
                // A socket that listens on all IPv4 addresses cannot be reached at a node's IPv6 address.
                !own.text.contains(":") || admin.text.contains(":")
            } else {
                // The name `localhost` is kept, because a certificate may be valid for that name but not for the
                // loopback address.
                own.text == "localhost" && ["127.0.0.1", "::1"].contains(admin.text)
            }
        return Self.url(isOwn ? host : security.adminHost, adminPort, isSecure: security.adminCertificate != nil)
    }

    private static func url(_ host: String, _ port: Int, isSecure: Bool) -> String {
        let host = !isWildcard(host) ? host : host.contains(":") ? "::1" : "127.0.0.1"
        return "\(isSecure ? "https" : "http")://\(authority(host: host, port: port))"
    }

    /// The path of `client_url`, such as `/chat`. It is empty if the URL has no path.
    package var clientPath: Substring { clientURL.flatMap(Self.split)?.path ?? "" }

    /// The paths that `client_url` must not have, because they would be confused with the node's own routes.
    private static let reservedPaths = ["/api", "/files", "/client"]
    static let clientURLRule =
        "must be an address such as https://chat.example or https://example.org/chat, without a query, and with a path "
        + "other than \(reservedPaths.joined(separator: ", "))"

    /// Normalises a `client_url` to the form that browsers use, without a trailing slash. Returns nil if the text
    /// breaks `clientURLRule`.
    static func clientURL(from text: String) -> String? {
        guard let (origin, given) = split(text), !given.contains(where: { $0 == "?" || $0 == "#" }) else { return nil }
        let names = given.split(separator: "/").map { $0.removingPercentEncoding ?? String($0) }
        let path = names.map { "/" + PercentEncoding.encode($0) }.joined()
        guard CrossOrigin.isOrigin(origin.lowercased()), !names.contains("."), !names.contains(".."),
            !reservedPaths.contains(path)
        else { return nil }
        return origin.lowercased() + path
    }

    private static func split(_ url: String) -> (origin: Substring, path: Substring)? {
        guard let origin = url.prefixMatch(of: /(?i)https?:\/\/[^\/]*/) else { return nil }
        return (origin.output, url[origin.range.upperBound...])
    }
}

extension ClusterConfig {
    /// The URLs of all nodes' client ports, without any proxy.
    package var clientURLs: [String] { nodes.map { $0.directURL(security) } }

    package var adminURLs: [String] {
        // If `admin_host` is one node's own address, each machine has its own `cluster.json`, in which `admin_host` is
        // that machine's address.
        let isPerMachine = nodes.contains { $0.host == security.adminHost && !ConfigFile.isLoopback($0.host) }
        var seen: Set<String> = []
        return nodes.map { node in
            var security = security
            if isPerMachine { security.adminHost = node.host }
            return node.adminURL(security)
        }.filter { seen.insert($0).inserted }
    }
}
