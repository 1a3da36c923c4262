internal import Foundation
internal import Logging

/// Sends clients to other nodes while the event loop waits for a disk that hangs on a read.
///
/// The other nodes replace such a node as they would a paused one, but its clients would wait for their own timeouts.
/// NIO can do nothing without its loop, so a separate thread ends their connections through the kernel. The loop finds
/// them closed when it runs again.
struct LookupWatchdog: Sendable {
    /// The seconds between two looks at the loop.
    private static let interval: TimeInterval = 0.25
    /// A lookup hangs once it has been seen this many times. Looks are counted instead of seconds, so that a process
    /// that was paused does not blame its disk.
    private static let looksUntilHung: Int = 6

    /// Identifies the lookup that the loop is waiting for.
    let currentLookup: @Sendable () -> UInt64?
    /// The ports whose connections are ended.
    let ports: [Int]
    let logger: Logger

    /// It runs until the process ends.
    func start() {
        // It sleeps on a thread of its own, because no timer fires on an event loop that a read holds up.
        let thread = Thread {
            while true {
                Thread.sleep(forTimeInterval: Self.interval)
                if let lookup = currentLookup(), hangs(lookup) { turnClientsAway(during: lookup) }
            }
        }
        thread.name = "roost-watchdog"
        thread.start()
    }

    private func hangs(_ lookup: UInt64) -> Bool {
        (1..<Self.looksUntilHung).allSatisfy { _ in
            Thread.sleep(forTimeInterval: Self.interval)
            return currentLookup() == lookup
        }
    }

    private func turnClientsAway(during lookup: UInt64) {
        let listeners: [Int32] = endConnections()
        defer { for listener in listeners { close(listener) } }
        logger.warning("the disk hangs on a read: clients are turned away until it answers. Check the disk")
        while currentLookup() == lookup {
            for listener in listeners {
                // The listeners do not block, so this ends when no connection is waiting.
                while case let connection = accept(listener, nil, nil), connection >= 0 { close(connection) }
            }
            Thread.sleep(forTimeInterval: Self.interval / 10)
        }
        logger.notice("the disk has answered the read, and clients are admitted again")
    }

    /// Shuts down every connection to the ports. Returns copies of the listeners' descriptors, which the caller closes.
    private func endConnections() -> [Int32] {
        let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
        return names.compactMap { Int32($0) }.filter(isOnPort).compactMap { descriptor in
            // The loop may wake up and reuse the number, but a copy stays the same socket.
            let socket: Int32 = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
            guard socket >= 0 else { return nil }
            if isOnPort(socket) {
                if Self.isListening(socket) { return socket }
                shutdown(socket, Int32(SHUT_RDWR))
            }
            close(socket)
            return nil
        }
    }

    private func isOnPort(_ descriptor: Int32) -> Bool {
        // An IPv4 address has its family and its port in the same places.
        var address = sockaddr_in6()
        var length = socklen_t(MemoryLayout<sockaddr_in6>.size)
        let isSocket: Bool = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) == 0 }
        }
        return isSocket && [AF_INET, AF_INET6].contains(Int32(address.sin6_family))
            && ports.contains(Int(UInt16(bigEndian: address.sin6_port)))
    }

    private static func isListening(_ socket: Int32) -> Bool {
        var value: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        return getsockopt(socket, SOL_SOCKET, SO_ACCEPTCONN, &value, &length) == 0 && value != 0
    }
}
