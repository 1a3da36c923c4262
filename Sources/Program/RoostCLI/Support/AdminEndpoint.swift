internal import Foundation
internal import RoostClient
internal import RoostConfig
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostOperations

/// A node's admin port, and the token that a command sends to that port alone.
package struct AdminEndpoint: Equatable, Sendable {
    /// What to do when a node asks for a token, and the command knows of none.
    static let generalAdvice: String =
        "the admin token is needed: run this command on the node's machine with the node's cluster file (--config), "
        + "or name the token with --admin-token-file"

    package let url: String
    package let token: String?
    /// Why the node's own token is not sent, and what to do about it. It is shown only if the node asks for a token.
    var problem: String?

    package init(url: String, token: String? = nil) {
        self.url = url
        self.token = token
    }

    /// Chooses the token for a URL. A node of the cluster file that runs on this machine gets its own token, at the
    /// loopback address on which it listens. Any other URL gets `fallback`, but a program that has taken such a node's
    /// port gets no token at all.
    init(url: String, in file: ClusterConfig, fallback: String?) {
        self.init(url: url, token: fallback)
        guard let address = ServerAddress(url) else { return }
        for node in file.nodes {
            let tokenFile = AdminTokenFile(in: node.dataDirectory)
            guard let local = file.loopbackAddress(of: node, at: address, owner: tokenFile.node) else { continue }
            do throws(POSIXError) {
                guard let token = try tokenFile.read() else { continue }
                if Self.isTaken(port: address.port, from: tokenFile) {
                    self = AdminEndpoint(url: url)
                    problem = "another program than \(node.id) listens at \(url): check --config, or start \(node.id)"
                    continue
                }
                self = AdminEndpoint(url: local.description, token: token)
                return
            } catch {
                problem =
                    "\(tokenFile.path) cannot be read (\(String(cString: strerror(error.code.rawValue)))): "
                    + "run this command as the user who runs the node, or with sudo"
            }
        }
    }

    /// Whether something else than the node listens on its port, as any user's program can while the node is down.
    private static func isTaken(port: Int, from tokenFile: AdminTokenFile) -> Bool {
        let users = Listener.userIDs(on: port)
        guard !users.isEmpty else { return false }
        return users.isDisjoint(with: [tokenFile.ownerID ?? 0, Int(geteuid()), 0]) || !tokenFile.isNodeRunning
    }

    /// The link that opens the dashboard. Browsers send a URL's fragment to no server, so the token is in no log.
    var dashboardLink: String { "\(url)/" + (token.map { "#token=\(PercentEncoding.encode($0))" } ?? "") }
}

extension ClusterConfig {
    /// The admin ports of all nodes. Those for which there is a token come first.
    package var adminEndpoints: [AdminEndpoint] {
        let all = adminURLs.map { AdminEndpoint(url: $0, in: self, fallback: security.adminToken) }
        return all.filter { $0.token != nil } + all.filter { $0.token == nil }
    }

    /// The admin ports to which a link can lead, the best first.
    var dashboardEndpoints: [AdminEndpoint] {
        // A browser that reaches the port from elsewhere, such as a container's host, needs the configured token.
        let isShared = !ConfigFile.isLoopback(security.adminHost) && security.adminToken != nil
        let all = isShared ? adminURLs.map { AdminEndpoint(url: $0, token: security.adminToken) } : adminEndpoints
        // The second node's dashboard keeps working when somebody kills the chat's node to try a failover.
        let usable = all.filter { $0.token != nil }
        return usable.dropFirst() + usable.prefix(1) + all.filter { $0.token == nil }
    }

    /// Returns the loopback address of a node's admin port, if `address` means that port on this machine.
    /// - Parameter owner: the node whose data is in this node's directory here, if that is known.
    fileprivate func loopbackAddress(of node: Node, at address: ServerAddress, owner: NodeID?) -> ServerAddress? {
        guard let listed = ServerAddress(node.adminURL(security)), address.path.isEmpty, address.port == listed.port,
            address.isSecure == listed.isSecure
        else { return nil }
        if let owner, owner != node.id, self.node(owner) != nil { return nil }
        let bound = HostName(security.adminHost)
        let asked = HostName(address.host)
        let isEverywhere = Node.isWildcard(bound.text)
        let isSame = asked == bound || [asked.text, bound.text].contains("localhost")
        let isOnLoopback = asked.isLoopback && (isEverywhere || bound.isLoopback && isSame)
        // A certificate is valid for the name in the URL, so that name has to stay.
        if address.isSecure { return isOnLoopback ? address : nil }
        guard isOnLoopback || isEverywhere && address == listed && owner == node.id else { return nil }
        let host = !isEverywhere ? bound.text : bound.text.contains(":") ? "::1" : "127.0.0.1"
        return ServerAddress(host: host, port: address.port)
    }
}
