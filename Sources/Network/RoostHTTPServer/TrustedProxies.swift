internal import NIOCore
package import NIOHTTP1
internal import RoostHTTPClient

/// Proxies in front of the client port whose `X-Forwarded-For` is trusted.
///
/// The limits on connections count only those connections of a proxy that ask for an upgrade. A proxy shares the others
/// between clients, or opens one for each request, so that loading the web chat would look like a flood.
package struct TrustedProxies: Sendable {
    private var networks: [IPNetwork] = []

    package init() {}

    /// Addresses, and networks such as 10.0.0.0/8; nil if one is neither.
    package init?(_ texts: [String]) {
        for text in texts {
            guard let network = IPNetwork(text) else { return nil }
            networks.append(network)
        }
    }

    func contains(_ address: ClientAddress) -> Bool { networks.contains { $0.contains(address.bits) } }

    /// The client: the last address in `X-Forwarded-For` that is not a trusted proxy. Earlier ones may be forged.
    func caller(by connection: ClientAddress, _ headers: HTTPHeaders) -> ClientAddress {
        contains(connection) ? lastUntrusted(in: headers) ?? connection : connection
    }

    /// The client that a proxy on this machine names, if that proxy is not trusted. Nil for any other request.
    package func client(ofUntrustedLocal connection: ClientAddress, _ headers: HTTPHeaders) -> ClientAddress? {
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
        return (try? SocketAddress(ipAddress: String(text), port: 0)).map { ClientAddress($0) }
    }
}
