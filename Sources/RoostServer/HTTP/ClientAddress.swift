internal import Foundation
package import NIOCore

/// The key for per-address limits: an IPv4 address, or an IPv6 /64, which is what one customer gets.
package struct ClientAddress: Hashable, Sendable {
    /// The 128 bits of an IPv6 address; an IPv4 one is mapped into them, as a socket for both shows it.
    let high, low: UInt64
    /// The whole address.
    package let text: String
    let isIPv4: Bool
    let isLoopback: Bool
    private var origin = Origin.itself

    private indirect enum Origin: Sendable {
        case itself
        case forwarded(ClientAddress)
    }

    /// The address for the limits from which loopback is exempt. It differs only behind an untrusted local proxy, where
    /// it is the client that the proxy names. That claim can only add limits, so nothing else may rely on it.
    var limited: ClientAddress {
        get { if case .forwarded(let client) = origin { client } else { self } }
        set { origin = .forwarded(newValue) }
    }

    package static func == (a: ClientAddress, b: ClientAddress) -> Bool { a.network == b.network }
    package func hash(into hasher: inout Hasher) { hasher.combine(network) }
    private var network: UInt64 { isIPv4 ? low : high }

    /// - Parameter address: nil for what has none, such as a local socket: that counts as loopback.
    package init(_ address: SocketAddress?) {
        text = address?.ipAddress ?? "unknown"
        switch address {
        case .v4(let v4):
            (high, low) = (0, 0xffff << 32 | UInt64(UInt32(bigEndian: v4.address.sin_addr.s_addr)))
        case .v6(let v6):
            (high, low) = withUnsafeBytes(of: v6.address.sin6_addr) {
                (
                    UInt64(bigEndian: $0.loadUnaligned(as: UInt64.self)),
                    UInt64(bigEndian: $0.loadUnaligned(fromByteOffset: 8, as: UInt64.self))
                )
            }
        case .unixDomainSocket, nil: (high, low) = (0, 0)
        }
        isIPv4 = high == 0 && low >> 32 == 0xffff
        isLoopback = address?.ipAddress == nil || (isIPv4 ? low >> 24 & 0xff == 127 : high == 0 && low == 1)
    }
}
