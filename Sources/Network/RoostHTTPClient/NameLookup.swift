internal import Foundation
package import NIOCore
internal import NIOPosix
internal import Synchronization

/// Resolves the host of one connection. NIO's resolver looks up one name at a time, even for connections that have
/// given up, so a user with a slow name server could stall all calls.
package final class NameLookup: Resolver, Sendable {
    /// Names of one domain share a queue, so that making up subdomains blocks no more of them.
    private static let queues = (0..<256).map { _ in DispatchQueue(label: "roost.lookup") }
    /// Each address may cost a socket.
    private static let maxPerFamily = 4

    private let addresses: EventLoopPromise<[SocketAddress]>
    private let isCancelled = Atomic(false)

    /// Starts at once.
    /// - Parameter resolve: may block.
    init(of host: String, on eventLoop: any EventLoop, resolve: @escaping @Sendable () throws -> [SocketAddress]) {
        addresses = eventLoop.makePromise()
        Self.queue(for: host).async { [self] in
            if isCancelled.load(ordering: .relaxed) { return }
            let result = Result(catching: resolve)
            // The event loop may be gone by now.
            if !isCancelled.load(ordering: .relaxed) { addresses.completeWith(result) }
        }
    }

    /// Gives addresses that are known already.
    package init(known: [SocketAddress], on eventLoop: any EventLoop) {
        addresses = eventLoop.makePromise()
        addresses.succeed(known)
    }

    static func queue(for host: String) -> DispatchQueue {
        queues[abs(host.split(separator: ".").suffix(2).hashValue % queues.count)]
    }

    package func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { found(.inet) }
    package func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { found(.inet6) }

    package func cancelQueries() {
        isCancelled.store(true, ordering: .relaxed)
        addresses.fail(CancellationError())
    }

    private func found(_ family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<[SocketAddress]> {
        addresses.futureResult.map { Array($0.filter { $0.protocol == family }.prefix(Self.maxPerFamily)) }
    }

    /// Asks the system, and blocks until it answers.
    package static func resolve(_ host: String, port: Int) throws -> [SocketAddress] {
        var hints = addrinfo()
        hints.ai_protocol = CInt(IPPROTO_TCP)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, String(port), &hints, &list) == 0, let list else {
            throw HTTPClient.Failure.unknownHost(host)
        }
        defer { freeaddrinfo(list) }
        return sequence(first: list.pointee) { $0.ai_next?.pointee }.compactMap { entry in
            guard let address = UnsafeRawPointer(entry.ai_addr) else { return nil }
            switch entry.ai_family {
            case AF_INET: return SocketAddress(address.load(as: sockaddr_in.self), host: host)
            case AF_INET6: return SocketAddress(address.load(as: sockaddr_in6.self), host: host)
            default: return nil
            }
        }
    }
}
