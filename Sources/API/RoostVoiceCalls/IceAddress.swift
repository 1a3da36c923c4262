/// The URL of a STUN server (RFC 7064) or a TURN server (RFC 7065).
struct IceAddress: Sendable, Equatable {
    let isRelay: Bool
    let usesTLS: Bool
    let usesTCP: Bool
    /// The server's name or IP address. An IPv6 address is stored without its brackets.
    let host: String
    let port: Int

    /// Parses a URL, or returns nil if a browser would refuse it.
    init?(_ url: String) {
        let pattern =
            /(stun|turn)(s?):(?:([A-Za-z0-9._-]+)|\[([0-9A-Fa-f:.]+)\])(?::([0-9]{1,5}))?(?:\?transport=(udp|tcp))?/
        guard let (_, scheme, secure, name, address, number, transport) = url.wholeMatch(of: pattern)?.output else {
            return nil
        }
        isRelay = scheme == "turn"
        usesTLS = !secure.isEmpty
        usesTCP = usesTLS || transport == "tcp"
        host = String(name ?? address ?? "")
        port = number.flatMap { Int($0) } ?? (usesTLS ? 5_349 : 3_478)
        guard (1...65_535).contains(port), isRelay || transport == nil, !usesTLS || transport != "udp" else {
            return nil
        }
    }
}
