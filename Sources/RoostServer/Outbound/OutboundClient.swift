internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1

/// Makes outbound calls on threads of its own, which start with the first call. All instances share their connections.
package struct OutboundClient: OutboundHTTP {
    // Two pools, so that a connection that was allowed into a private network is never reused by a call that is not.
    private static let anywhere = OutboundPool(allowPrivate: true)
    private static let publicOnly = OutboundPool(allowPrivate: false)

    package init() {}

    /// Refuses what can be refused from the URL alone. Where a host name leads is checked once it is connected.
    package static func check(_ url: String, allowPrivate: Bool) throws(OutboundError) {
        guard let parsed = URL(string: url), ["http", "https"].contains(parsed.scheme?.lowercased()),
            let host = parsed.host?.lowercased(), !host.isEmpty, (1...65_535).contains(parsed.port ?? 80)
        else { throw .invalidURL }
        if allowPrivate { return }
        let literal = (try? SocketAddress(ipAddress: host, port: 0)).map { ClientAddress($0) }
        if host == "localhost" || literal?.isPublic == false { throw .privateAddress(host) }
    }

    package func send(_ request: OutboundRequest) async throws(OutboundError) -> OutboundResponse {
        try Self.check(request.url, allowPrivate: request.allowPrivate)
        do {
            // The library's own deadline ends with the head of the response, and a body can trickle for ever.
            return try await withThrowingTaskGroup(of: OutboundResponse?.self) { group in
                group.addTask { try await Self.exchange(request) }
                group.addTask {
                    try await Task.sleep(for: .milliseconds(request.timeoutMilliseconds))
                    return nil
                }
                defer { group.cancelAll() }
                guard let response = try await group.next() ?? nil else { throw OutboundError.timedOut }
                return response
            }
        } catch {
            throw error as? OutboundError ?? .failed("\(error)")
        }
    }

    private static func exchange(_ request: OutboundRequest) async throws -> OutboundResponse {
        var call = HTTPClientRequest(url: request.url)
        call.method = request.method
        call.headers = request.headers
        if !call.headers.contains(name: "user-agent") { call.headers.add(name: "user-agent", value: "Roost") }
        call.body = request.body.map { .bytes($0) }
        let lease = (request.allowPrivate ? anywhere : publicOnly).lease(for: request.url)
        defer { withExtendedLifetime(lease) {} }
        let response = try await lease.client.execute(call, deadline: .distantFuture)
        let status = Int(response.status.code)
        do {
            let body = try await response.body.collect(upTo: request.maxResponseBytes)
            return OutboundResponse(status: status, headers: response.headers, body: body)
        } catch is NIOTooManyBytesError {
            throw OutboundError.responseTooLarge(status: status)
        }
    }
}

extension ClientAddress {
    /// Whether the address is reachable from the internet, by IANA's registries of special-purpose addresses.
    package var isPublic: Bool {
        let isNAT64 = high == 0x0064_ff9b_0000_0000 && low >> 32 == 0
        if isIPv4 || isNAT64 {
            let address = UInt32(truncatingIfNeeded: low)
            return !Self.specialIPv4.contains { (address ^ $0.network) >> (32 - $0.bits) == 0 }
        }
        // 2000::/3, without 2001::/23 (Teredo), 2002::/16 (6to4) and 2001:db8::/32. The tunnels can lead anywhere.
        return high >> 61 == 1 && high >> 41 != 0x2001 << 7 && high >> 48 != 0x2002 && high >> 32 != 0x2001_0db8
    }

    private static let specialIPv4: [(network: UInt32, bits: UInt32)] = [
        (0x0000_0000, 8),  // 0.0.0.0: this host
        (0x0a00_0000, 8),  // 10.0.0.0
        (0x6440_0000, 10),  // 100.64.0.0: carrier-grade NAT
        (0x7f00_0000, 8),  // 127.0.0.0
        (0xa9fe_0000, 16),  // 169.254.0.0: link-local, where clouds serve their credentials
        (0xac10_0000, 12),  // 172.16.0.0
        (0xc000_0000, 22),  // 192.0.0.0: protocol assignments and documentation
        (0xc0a8_0000, 16),  // 192.168.0.0
        (0xc612_0000, 15),  // 198.18.0.0: benchmarks
        (0xe000_0000, 3),  // 224.0.0.0: multicast, reserved and broadcast
    ]
}
