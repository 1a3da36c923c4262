internal import Foundation
internal import NIOCore
internal import RoostCLI

/// TCP ports of loopback.
enum FreePorts {
    /// Below the range of outgoing connections (`ip_local_port_range`), so that none of those takes the port of a node
    /// that is just being started again. The tests in JavaScript and Python have fixed ports below it.
    private static let range = 24_000..<32_000

    /// Different ports, free now.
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

    /// A socket that listens there, for the caller to close; nil if the port is taken.
    static func occupy(_ port: Int) -> Int32? {
        guard let descriptor = bound(SOCK_STREAM, to: port) else { return nil }
        guard listen(descriptor, 1) == 0 else {
            close(descriptor)
            return nil
        }
        return descriptor
    }

    /// A TCP port is unbound while its node is down. So that it is not handed out again meanwhile, by this process or
    /// another, the UDP port of the same number stays bound until this process ends.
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
