internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import RoostConfig
internal import RoostNode

/// An IPv4 or IPv6 address in its standard spelling.
struct IPAddress: Hashable {
    let text: String

    init?(_ written: String) {
        guard let host = ConfigFile.host(from: written),
            let text = (try? SocketAddress(ipAddress: host, port: 0))?.ipAddress
        else { return nil }
        self.text = text
    }

    /// Resolves a host name, and blocks until the result is there.
    init?(resolving host: String) {
        guard let text = (try? SocketAddress.makeAddressResolvingHost(host, port: 0))?.ipAddress else { return nil }
        self.text = text
    }

    /// The addresses of this machine's network interfaces.
    static var local: Set<IPAddress> {
        Set(((try? System.enumerateDevices()) ?? []).compactMap { $0.address?.ipAddress }.compactMap(Self.init(_:)))
    }

    var isWildcard: Bool { ClusterConfig.Node.isWildcard(text) }
    var isLoopback: Bool { ConfigFile.isLoopback(text) }
    var loopbackOfSameFamily: String { text.contains(":") ? "::1" : "127.0.0.1" }
}
