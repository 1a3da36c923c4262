internal import Foundation
internal import NIOCore
internal import RoostCLI

/// Finds free TCP ports on the loopback interface for the nodes of a local cluster.
enum FreePorts {
    /// The ports to choose from. They lie below the kernel's range for outgoing connections (`ip_local_port_range`), so
    /// that no such connection takes the port of a node that is restarting. The tests in JavaScript and Python use
    /// fixed ports that are lower still.
    private static let range = 24_000..<32_000

    /// Returns `count` different ports that are free now.
    static func take(_ count: Int) throws -> [Int] {
        var ports: [Int] = []
        for _ in range {
            if ports.count == count { return ports.sorted() }
            let port = Int.random(in: range)
            guard reserve(port), let descriptor = occupy(port) else { continue }
            close(descriptor)
            ports.append(port)
        }
        throw Failure("no \(count) free ports from \(range.lowerBound) to \(range.upperBound - 1)")
    }

    /// Returns a socket that listens on the port, which the caller must close. Returns nil if the port is taken.
    static func occupy(_ port: Int) -> Int32? {
        guard let descriptor = bound(SOCK_STREAM, to: port) else { return nil }
        guard listen(descriptor, 1) == 0 else {
            close(descriptor)
            return nil
        }
        return descriptor
    }

    /// Reserves a port by binding the UDP port of the same number until this process ends. The TCP port is unbound
    /// while its node is down, and without the reservation this process or another could hand it out again.
    private static func reserve(_ port: Int) -> Bool { bound(SOCK_DGRAM, to: port) != nil }

    private static func bound(_ kind: __socket_type, to port: Int) -> Int32? {
        let descriptor = socket(AF_INET, Int32(kind.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        let result = try? SocketAddress(ipAddress: "127.0.0.1", port: port).withSockAddr {
            bind(descriptor, $0, socklen_t($1))
        }
        guard result == 0 else {
            close(descriptor)
            return nil
        }
        return descriptor
    }
}
