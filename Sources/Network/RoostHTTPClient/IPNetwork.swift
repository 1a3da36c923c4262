internal import Foundation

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
    package static func address(_ text: String) -> UInt128? {
        var bytes = [UInt8](repeating: 0, count: 16)
        guard inet_pton(AF_INET6, text.contains(":") ? text : "::ffff:" + text, &bytes) == 1 else { return nil }
        return bytes.reduce(0) { $0 << 8 | UInt128($1) }
    }

    package func contains(_ other: UInt128) -> Bool { (address ^ other) >> hostBits == 0 }
}
