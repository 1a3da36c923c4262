internal import Foundation
package import NIOCore

/// The key for per-address limits: an IPv4 address, or an IPv6 /64, which is what one customer gets.
package struct ClientAddress: Hashable, Sendable {
    /// The 128 bits of an IPv6 address; an IPv4 one is mapped into them, as a socket for both shows it.
    package let bits: UInt128
    /// The whole address.
    package let text: String
    let isIPv4: Bool
    package let isLoopback: Bool
    private var origin = Origin.itself

    private indirect enum Origin: Sendable {
        case itself
        case forwarded(ClientAddress)
    }

    /// The address for the limits from which loopback is exempt. It differs only behind an untrusted local proxy, where
    /// it is the client that the proxy names. That claim can only add limits, so nothing else may rely on it.
    package var limited: ClientAddress {
        get { if case .forwarded(let client) = origin { client } else { self } }
        set { origin = .forwarded(newValue) }
    }

    package static func == (a: ClientAddress, b: ClientAddress) -> Bool { a.network == b.network }
    package func hash(into hasher: inout Hasher) { hasher.combine(network) }
    private var network: UInt64 { UInt64(truncatingIfNeeded: isIPv4 ? bits : bits >> 64) }

    /// - Parameter address: nil for what has none, such as a local socket: that counts as loopback.
    package init(_ address: SocketAddress?) {
        text = address?.ipAddress ?? "unknown"
        bits = address?.ipBits ?? 0
        isIPv4 = bits >> 32 == 0xffff
        isLoopback = address?.ipAddress == nil || (isIPv4 ? bits >> 24 & 0xff == 127 : bits == 1)
    }
}

extension SocketAddress {
    /// The IP address as a number, with IPv4 mapped into IPv6. It is nil for a local socket.
    fileprivate var ipBits: UInt128? {
        switch self {
        case .v4(let v4): 0xffff << 32 | UInt128(UInt32(bigEndian: v4.address.sin_addr.s_addr))
        case .v6(let v6):
            withUnsafeBytes(of: v6.address.sin6_addr) { UInt128(bigEndian: $0.loadUnaligned(as: UInt128.self)) }
        case .unixDomainSocket: nil
        }
    }
}
