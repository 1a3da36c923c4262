/// The setting `allow_hosts`: the hosts to which users may make a node send requests, although their IP addresses are
/// private.
package struct AllowedHosts: Sendable, Equatable {
    package struct Host: Sendable, Equatable {
        let name: String
        /// The allowed port. Nil allows every port except the nodes' admin ports, because those require no token on
        /// loopback.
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
