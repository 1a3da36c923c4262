internal import Foundation
internal import RoostModel
package import RoostNode

/// The addresses of a node, as the node itself and every command work them out from `cluster.json`.
extension ClusterConfig.Node {
    /// Where the client and peer ports are opened.
    package var boundHost: String { listenHost ?? host }

    /// Of the client port itself, without a proxy in front of it.
    package func directURL(_ security: ClusterConfig.Security) -> String {
        Self.url(host, clientPort, isSecure: security.clientCertificate != nil)
    }

    package func adminURL(_ security: ClusterConfig.Security) -> String {
        let admin = HostName(security.adminHost)
        let own = HostName(host)
        let isOwn =
            if Self.isWildcard(admin.text) {
                // A socket for all IPv4 addresses takes no others.
                !own.text.contains(":") || admin.text.contains(":")
            } else {
                // A certificate may be for this name alone.
                own.text == "localhost" && ["127.0.0.1", "::1"].contains(admin.text)
            }
        return Self.url(isOwn ? host : security.adminHost, adminPort, isSecure: security.adminCertificate != nil)
    }

    private static func url(_ host: String, _ port: Int, isSecure: Bool) -> String {
        let host = !isWildcard(host) ? host : host.contains(":") ? "::1" : "127.0.0.1"
        return "\(isSecure ? "https" : "http")://\(authority(host: host, port: port))"
    }

    /// The path of `client_url`, such as `/chat`; empty if it has none.
    var clientPath: Substring { clientURL.flatMap(Self.split)?.path ?? "" }

    /// The node's own routes would be taken for these.
    private static let reservedPaths = ["/api", "/files", "/client"]
    static let clientURLRule =
        "must be an address such as https://chat.example or https://example.org/chat, without a query, and with a path "
        + "other than \(reservedPaths.joined(separator: ", "))"

    /// A `client_url` as browsers would write it, without a slash at its end. Nil if it breaks the rule.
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
    /// Of all nodes.
    package var clientURLs: [String] { nodes.map { $0.directURL(security) } }

    package var adminURLs: [String] {
        // Where `admin_host` is one node's own address, each machine has a file with its own.
        let isPerMachine = nodes.contains { $0.host == security.adminHost && !ConfigFile.isLoopback($0.host) }
        var seen: Set<String> = []
        return nodes.map { node in
            var security = security
            if isPerMachine { security.adminHost = node.host }
            return node.adminURL(security)
        }.filter { seen.insert($0).inserted }
    }
}
