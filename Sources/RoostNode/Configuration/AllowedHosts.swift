/// The setting `allow_hosts`: the hosts that users may make a node call although their addresses are private.
package struct AllowedHosts: Sendable, Equatable {
    package struct Host: Sendable, Equatable {
        let name: String
        /// Nil stands for any port but the nodes' admin ports, which ask for no token on loopback.
        let port: Int?
        package init(name: String, port: Int?) {
            self.name = name
            self.port = port
        }
    }

    private let hosts: [Host]
    private let adminPorts: [Int]

    package init(_ hosts: [Host] = [], adminPorts: [Int] = []) {
        self.hosts = hosts
        self.adminPorts = hosts.isEmpty ? [] : adminPorts
    }

    package var isEmpty: Bool { hosts.isEmpty }

    package func admits(host: String, port: Int) -> Bool {
        hosts.contains { $0.name == host && ($0.port == port || $0.port == nil && !adminPorts.contains(port)) }
    }
}
