internal import Foundation
internal import NIOCore
internal import Synchronization

/// TCP ports of loopback.
enum FreePorts {
    /// Below the range of outgoing connections (`ip_local_port_range`), so that none of those takes the port of a node
    /// that is just being started again.
    private static let range = 15_000..<32_000

    /// Ports already handed out, which may not be bound yet.
    private static let given = Mutex<Set<Int>>([])

    /// Different ports, free now.
    static func take(_ count: Int) throws -> [Int] {
        var ports: [Int] = []
        for _ in range {
            if ports.count == count { return ports.sorted() }
            let port = Int.random(in: range)
            guard given.withLock({ $0.insert(port).inserted }), let descriptor = occupy(port) else { continue }
            close(descriptor)
            ports.append(port)
        }
        throw Failure("no \(count) free ports from \(range.lowerBound) to \(range.upperBound - 1)")
    }

    /// A socket that listens there, for the caller to close; nil if the port is taken.
    static func occupy(_ port: Int) -> Int32? {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        let bound = try? SocketAddress(ipAddress: "127.0.0.1", port: port).withSockAddr {
            bind(descriptor, $0, socklen_t($1))
        }
        guard bound == 0, listen(descriptor, 1) == 0 else {
            close(descriptor)
            return nil
        }
        return descriptor
    }
}
