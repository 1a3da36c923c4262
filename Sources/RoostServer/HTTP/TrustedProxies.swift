internal import NIOCore
internal import NIOHTTP1

/// Proxies in front of the client port whose `X-Forwarded-For` is trusted.
struct TrustedProxies: Sendable {
    private struct Network: Sendable {
        var high, low: UInt64
        /// The prefix length, out of 128.
        var bits: Int

        func contains(_ address: ClientAddress) -> Bool {
            let highMask = bits >= 64 ? UInt64.max : ~(UInt64.max >> UInt64(bits))
            let lowMask = bits <= 64 ? 0 : bits == 128 ? UInt64.max : ~(UInt64.max >> UInt64(bits - 64))
            return (address.high ^ high) & highMask == 0 && (address.low ^ low) & lowMask == 0
        }
    }

    private var networks: [Network] = []

    init() {}

    /// Addresses, and networks such as 10.0.0.0/8; nil if one is neither.
    init?(_ texts: [String]) {
        for text in texts {
            let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            guard let address = Self.address(String(parts[0])) else { return nil }
            let width = address.isIPv4 ? 32 : 128
            guard let bits = parts.count == 1 ? width : Int(parts[1]), (0...width).contains(bits) else { return nil }
            networks.append(Network(high: address.high, low: address.low, bits: bits + 128 - width))
        }
    }

    func contains(_ address: ClientAddress) -> Bool { networks.contains { $0.contains(address) } }

    /// The client: the last address in `X-Forwarded-For` that is not a trusted proxy. Earlier ones may be forged.
    func caller(by connection: ClientAddress, _ headers: HTTPHeaders) -> ClientAddress {
        contains(connection) ? lastUntrusted(in: headers) ?? connection : connection
    }

    /// The client that a proxy on this machine names, if that proxy is not trusted. Nil for any other request.
    func client(ofUntrustedLocal connection: ClientAddress, _ headers: HTTPHeaders) -> ClientAddress? {
        connection.isLoopback && !contains(connection) ? lastUntrusted(in: headers) : nil
    }

    private func lastUntrusted(in headers: HTTPHeaders) -> ClientAddress? {
        var caller: ClientAddress?
        for item in headers["x-forwarded-for"].flatMap({ $0.split(separator: ",") }).reversed() {
            guard let address = Self.forwarded(item) else { break }
            caller = address
            if !contains(address) { break }
        }
        return caller
    }

    /// Some proxies add the port.
    private static func forwarded(_ item: Substring) -> ClientAddress? {
        var text = item.drop { $0 == " " || $0 == "\t" }
        while text.last == " " || text.last == "\t" { text.removeLast() }
        if text.first == "[" {
            text = text.dropFirst().prefix { $0 != "]" }
        } else if text.count(where: { $0 == ":" }) == 1 {
            text = text.prefix { $0 != ":" }
        }
        return address(String(text))
    }

    private static func address(_ text: String) -> ClientAddress? {
        (try? SocketAddress(ipAddress: text, port: 0)).map { ClientAddress($0) }
    }
}
