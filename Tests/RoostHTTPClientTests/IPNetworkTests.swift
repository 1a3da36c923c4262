import NIOCore
import RoostAPI
import Testing

@testable import RoostHTTPClient
@testable import RoostHTTPServer

@Suite struct IPNetworkTests {
    private func isPublic(_ bits: UInt128) throws -> Bool {
        let groups: [String] = (0..<8).reversed().map { String(bits >> (16 * $0) & 0xffff, radix: 16) }
        return try ClientAddress(SocketAddress(ipAddress: groups.joined(separator: ":"), port: 0)).isPublic
    }

    /// Each range is given by its first and last address, and has public addresses on both sides.
    @Test(arguments: [
        ("10.0.0.0", "10.255.255.255"), ("100.64.0.0", "100.127.255.255"), ("127.0.0.0", "127.255.255.255"),
        ("169.254.0.0", "169.254.255.255"), ("172.16.0.0", "172.31.255.255"), ("192.0.0.0", "192.0.3.255"),
        ("192.168.0.0", "192.168.255.255"), ("198.18.0.0", "198.19.255.255"),
        ("64:ff9b::10.0.0.0", "64:ff9b::10.255.255.255"), ("2001::", "2001:1ff:ffff:ffff:ffff:ffff:ffff:ffff"),
        ("2001:db8::", "2001:db8:ffff:ffff:ffff:ffff:ffff:ffff"), ("2002::", "2002:ffff:ffff:ffff:ffff:ffff:ffff:ffff"),
    ])
    func aSpecialRangeIsNotPublic(first: String, last: String) throws {
        let low: UInt128 = try #require(IPNetwork.address(first))
        let high: UInt128 = try #require(IPNetwork.address(last))
        #expect(try [low - 1, low, high, high + 1].map(isPublic) == [true, false, false, true])
    }

    /// Each range is given by its first and last address, and has no public address beside it.
    @Test(arguments: [
        ("1.0.0.0", "223.255.255.255"), ("64:ff9b::1.0.0.0", "64:ff9b::223.255.255.255"),
        ("2000::", "3fff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"),
    ])
    func publicAddressesEnd(first: String, last: String) throws {
        let low: UInt128 = try #require(IPNetwork.address(first))
        let high: UInt128 = try #require(IPNetwork.address(last))
        #expect(try [low - 1, low, high, high + 1].map(isPublic) == [false, true, true, false])
    }

    @Test(arguments: ["0.0.0.0", "255.255.255.255", "::", "::1", "::8.8.8.8", "64:ff9b:1::8.8.8.8", "fd00::", "fe80::"])
    func anAddressBeyondThemIsNotPublic(_ text: String) throws {
        #expect(try !isPublic(#require(IPNetwork.address(text))))
    }

    @Test(arguments: ["10.0.0.0/8", "::ffff:10.0.0.0/8", "::ffff:10.0.0.0/104"])
    func aMappedNetworkIsTheIPv4Network(_ text: String) throws {
        let network = try #require(IPNetwork(text))
        let addresses: [UInt128] = ["10.0.0.0", "::ffff:10.255.0.1", "11.0.0.0", "::1"].compactMap(IPNetwork.address)
        #expect(addresses.map(network.contains) == [true, true, false, false])
    }

    @Test(arguments: ["", "/", "10.0.0.0/-1", "10.0.0.0/104", "::ffff:10.0.0.0/64", "::/129", "10.0.0/8", "[::1]"])
    func otherTextIsNoNetwork(_ text: String) { #expect(IPNetwork(text) == nil) }
}
