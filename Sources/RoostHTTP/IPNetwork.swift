internal import Foundation
package import NIOCore

/// A range of IP addresses with a common prefix. IPv4 addresses are mapped into IPv6, as in `::ffff:10.0.0.1`.
package struct IPNetwork: Sendable {
    private let address: UInt128
    private let hostBits: Int

    /// Parses a single address, or a network such as `10.0.0.0/8` or `fd00::/8`.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = Self.address(String(parts[0])), let length = parts.count == 1 ? 128 : Int(parts[1])
        else { return nil }
        let isIPv4: Bool = address >> 32 == 0xffff
        // The prefix of a mapped address may be counted in either family, but it never reaches beyond IPv4.
        let isCountedInIPv6: Bool = !isIPv4 || parts.count == 1 || text.contains(":") && length >= 96
        let width: Int = isCountedInIPv6 ? 128 : 32
        guard (0...width).contains(length) else { return nil }
        self.address = address
        hostBits = width - length
    }

    /// Returns the bits of an IP address that is written without brackets, or nil for any other text.
    package static func address(_ text: String) -> UInt128? { (try? SocketAddress(ipAddress: text, port: 0))?.ipBits }

    package func contains(_ other: UInt128) -> Bool { (address ^ other) >> hostBits == 0 }
}

extension SocketAddress {
    /// The IP address as a number, with IPv4 mapped into IPv6. It is nil for a local socket.
    package var ipBits: UInt128? {
        switch self {
        case .v4(let v4): 0xffff << 32 | UInt128(UInt32(bigEndian: v4.address.sin_addr.s_addr))
        case .v6(let v6):
            withUnsafeBytes(of: v6.address.sin6_addr) { UInt128(bigEndian: $0.loadUnaligned(as: UInt128.self)) }
        case .unixDomainSocket: nil
        }
    }
}
