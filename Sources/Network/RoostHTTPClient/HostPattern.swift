/// An entry of the environment variable `no_proxy`: `*`, a domain with its subdomains, an IP address, or a network.
/// Every form except a network may have a port.
struct HostPattern: Sendable {
    private enum Hosts {
        case all
        case domain(String)
        /// A network or a single address.
        case network(IPNetwork)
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
        case (.network(let network), let address?): return network.contains(address)
        case (.domain(let domain), nil):
            return origin.host.split(separator: ".").reversed().starts(with: domain.split(separator: ".").reversed())
        default: return false
        }
    }

    private static func domain(_ text: String) -> Hosts? {
        let name = String(text.dropFirst(text.hasPrefix("*.") ? 2 : 0))
        return isHostName(name) && name.contains(where: \.isLetter) ? .domain(name) : nil
    }

    private static func network(_ text: String) -> Hosts? { IPNetwork(withoutBrackets(text)).map(Hosts.network) }

    private static func address(_ text: String) -> UInt128? { IPNetwork.address(withoutBrackets(text)) }

    /// Removes the brackets around the address in `[::1]` or `[fd00::]/8`.
    private static func withoutBrackets(_ text: String) -> String {
        let address = text.prefix { $0 != "/" }
        guard address.hasPrefix("["), address.hasSuffix("]") else { return text }
        return String(address.dropFirst().dropLast() + text[address.endIndex...])
    }
}
