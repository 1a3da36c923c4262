internal import Foundation

/// An entry of the environment variable `no_proxy`: `*`, a domain with its subdomains, an IP address, or a network.
/// Every form except a network may have a port.
struct HostPattern: Sendable {
    private enum Hosts {
        case all
        case domain(String)
        /// A network or a single address. IPv4 addresses are mapped into IPv6.
        case network(UInt128, hostBits: Int)
    }

    private let hosts: Hosts
    private var port: Int?

    init?(_ entry: String) {
        var text = entry.lowercased()
        if Self.address(text) == nil, !text.contains("/"), let colon = text.lastIndex(of: ":") {
            guard let number = UInt16(text[text.index(after: colon)...]) else { return nil }
            port = Int(number)
            text = String(text[..<colon])
        }
        guard let hosts = text == "*" ? .all : Self.network(text) ?? Self.domain(text) else { return nil }
        self.hosts = hosts
    }

    /// Whether the pattern matches a URL's host and port. Names are not resolved, so a name does not match the network
    /// that its address is in.
    func matches(_ origin: HTTPURL.Origin) -> Bool {
        guard port == nil || port == origin.port else { return false }
        switch (hosts, Self.address(origin.host)) {
        case (.all, _): return true
        case (.network(let network, let hostBits), let address?): return (network ^ address) >> hostBits == 0
        case (.domain(let domain), nil):
            return origin.host.split(separator: ".").reversed().starts(with: domain.split(separator: ".").reversed())
        default: return false
        }
    }

    private static func domain(_ text: String) -> Hosts? {
        let name = String(text.dropFirst(text.hasPrefix("*.") ? 2 : 0))
        return isHostName(name) && name.contains(where: \.isLetter) ? .domain(name) : nil
    }

    private static func network(_ text: String) -> Hosts? {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        let width = text.contains(":") ? 128 : 32
        guard let address = address(String(parts[0])), let bits = parts.count == 1 ? width : Int(parts[1]),
            (0...width).contains(bits)
        else { return nil }
        return .network(address, hostBits: width - bits)
    }

    private static func address(_ text: String) -> UInt128? {
        let bare = text.hasPrefix("[") && text.hasSuffix("]") ? String(text.dropFirst().dropLast()) : text
        var bytes = [UInt8](repeating: 0, count: 16)
        guard inet_pton(AF_INET6, bare.contains(":") ? bare : "::ffff:" + bare, &bytes) == 1 else { return nil }
        return bytes.reduce(0) { $0 << 8 | UInt128($1) }
    }
}
