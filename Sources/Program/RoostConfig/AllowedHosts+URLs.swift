internal import RoostHTTPClient
package import RoostNode

extension AllowedHosts {
    /// Reads the key `allow_hosts` of a section of `cluster.json`. It lists the hosts that outbound requests may reach
    /// even at a private IP address.
    package init(in section: ConfigSection, of nodes: [ClusterConfig.Node]) throws(ConfigError) {
        self.init(try section.take("allow_hosts")?.array().map(Self.host) ?? [], adminPorts: nodes.map(\.adminPort))
    }

    package func admits(_ url: String) -> Bool {
        guard !isEmpty, let origin = HTTPURL(url)?.origin else { return false }
        return admits(host: origin.host, port: origin.port)
    }

    private static func host(_ value: ConfigValue) throws(ConfigError) -> Host {
        let text = try value.string().lowercased()
        if let name = ConfigFile.host(from: text) { return Host(name: name, port: nil) }
        guard let match = text.wholeMatch(of: /(.+):([0-9]+)/), let name = ConfigFile.host(from: String(match.1)),
            let port = UInt16(match.2)
        else {
            throw value.failure("must be a host name or an IP address, with or without a port, as in ntfy.lan:8080")
        }
        return Host(name: name, port: Int(port))
    }
}
