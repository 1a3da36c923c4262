internal import Foundation
internal import Logging

/// Sends clients to other nodes while the event loop is blocked in a lookup, which is a synchronous database read,
/// because the disk hangs.
///
/// The other nodes take over from a blocked node as they would from a paused one, but its clients would wait for their
/// own timeouts. NIO can do nothing without its event loop, so a separate thread shuts their connections down with
/// system calls. The event loop finds the connections closed when it runs again.
struct LookupWatchdog: Sendable {
    /// The time in seconds between two checks of the event loop.
    private static let interval: TimeInterval = 0.25
    /// A lookup counts as hung once this many checks have seen it. The watchdog counts checks instead of seconds, so
    /// that a process that was paused does not blame its disk.
    private static let looksUntilHung: Int = 6

    /// Returns the id of the lookup that the event loop is waiting for, or nil if there is none.
    let currentLookup: @Sendable () -> UInt64?
    /// The ports whose connections are ended.
    let ports: [Int]
    let logger: Logger

    /// Starts the watchdog, which runs until the process ends.
    func start() {
        // The watchdog sleeps on its own thread, because no timer fires on an event loop that is blocked in a read.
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
        let listeners = endConnections()
        defer { for listener in listeners { close(listener) } }
        logger.warning("the disk hangs on a read: clients are turned away until it answers. Check the disk")
        while currentLookup() == lookup {
            for listener in listeners {
                // The listening sockets do not block, so this loop ends when no connection is waiting.
                while case let connection = accept(listener, nil, nil), connection >= 0 { close(connection) }
            }
            Thread.sleep(forTimeInterval: Self.interval / 10)
        }
        logger.notice("the disk has answered the read, and clients are admitted again")
    }

    /// Shuts down every connection to `ports`. Returns duplicates of the listening sockets' descriptors, which the
    /// caller must close.
    private func endConnections() -> [Int32] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
        return names.compactMap { Int32($0) }.filter(isOnPort).compactMap { descriptor in
            // The event loop may wake up and reuse the descriptor's number, but a duplicate keeps referring to the same
            // socket.
            let socket = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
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
        // `sockaddr_in6` also serves for IPv4, whose address has its family and its port at the same offsets.
        var address = sockaddr_in6()
        var length = socklen_t(MemoryLayout<sockaddr_in6>.size)
        let isSocket = withUnsafeMutablePointer(to: &address) {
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
