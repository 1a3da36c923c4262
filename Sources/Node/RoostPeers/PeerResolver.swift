internal import Foundation
internal import NIOCore
internal import RoostHTTPClient

/// Resolves and caches the host names of other nodes, so that a slow name server does not keep the nodes from
/// connecting. An instance may be used only on its event loop.
///
/// Each name has at most one lookup at a time. The lookup runs on its own thread, and does not count towards the
/// timeout of a connection. Once a name has an address, connections use that address at once, while the next lookup
/// runs in the background.
final class PeerResolver {
    typealias Resolve = @Sendable (_ host: String, _ port: Int) throws -> [SocketAddress]

    /// The reason why a name has no IP address yet.
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    private struct Name: Hashable {
        var host: String
        var port: Int
    }

    private struct Entry {
        var addresses: [SocketAddress] = []
        /// The result of the running lookup, or nil if none is running. The future fails after `patience`, even though
        /// the lookup goes on.
        var lookup: EventLoopFuture<[SocketAddress]>?
    }

    /// The time after which a lookup is reported as slow. The connection then tries the node's other addresses
    /// meanwhile.
    private static let patience = TimeAmount.seconds(1)
    /// The most names that are remembered. When there are more, those without a running lookup are dropped.
    private static let capacity: Int = 1_024

    private let loop: any EventLoop
    private let resolve: Resolve
    private let warn: (_ host: String, _ text: String) -> Void
    private var entries: [Name: Entry] = [:]

    init(
        on loop: any EventLoop, resolve: @escaping Resolve = { try NameLookup.resolve($0, port: $1) },
        warn: @escaping (_ host: String, _ text: String) -> Void
    ) {
        self.loop = loop
        self.resolve = resolve
        self.warn = warn
    }

    func addresses(of host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
        if let literal = try? SocketAddress(ipAddress: host, port: port) { return loop.makeSucceededFuture([literal]) }
        if entries.count >= Self.capacity { entries = entries.filter { $0.value.lookup != nil } }
        let name = Name(host: host, port: port)
        let entry = entries[name] ?? Entry()
        let lookup = entry.lookup ?? lookUp(name)
        return entry.addresses.isEmpty ? lookup : loop.makeSucceededFuture(entry.addresses)
    }

    private func lookUp(_ name: Name) -> EventLoopFuture<[SocketAddress]> {
        let found = loop.makePromise(of: [SocketAddress].self)
        let inTime = loop.makePromise(of: [SocketAddress].self)
        entries[name, default: Entry()].lookup = inTime.futureResult
        let deadline: Scheduled<Void> = loop.assumeIsolated().scheduleTask(in: Self.patience) {
            let text = "the DNS lookup of \(name.host) takes more than a second"
            self.warn(name.host, "\(text): check the name server, or put the name into /etc/hosts")
            inTime.fail(Failure(description: text))
        }
        found.futureResult.assumeIsolated().whenSuccess { addresses in
            deadline.cancel()
            self.entries[name]?.lookup = nil
            guard !addresses.isEmpty else {
                return inTime.fail(Failure(description: "the name \(name.host) is not known to DNS"))
            }
            self.entries[name]?.addresses = addresses
            inTime.succeed(addresses)
        }
        Thread.detachNewThread { [resolve] in found.succeed((try? resolve(name.host, name.port)) ?? []) }
        return inTime.futureResult
    }
}
