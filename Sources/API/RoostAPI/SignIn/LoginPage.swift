internal import RoostConfig
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostNode

/// The web pages that offer a login at an identity provider. Afterwards, the provider redirects the browser back to the
/// page's own URL.
enum LoginPage: Sendable {
    case chat
    case dashboard

    /// The purpose for which a login's ticket (its state, which the browser holds) is encrypted. Each page has its own
    /// purpose, so a ticket of one page is useless at the other.
    var ticketPurpose: SealedText.Purpose { self == .chat ? .chatLogin : .dashboardLogin }

    /// Checks that the redirect URL belongs to this page, because whoever receives the authorization code there can
    /// finish the login. The provider checks the URL too, but may allow wildcards.
    func check(returnAddress: String, in config: ClusterConfig) throws(LoginFailure) {
        guard returnAddress.utf8.count <= 1_024,
            returnAddress.wholeMatch(of: /https?:\/\/[\w.:\[\]-]+\/[^?#\\\s]*/) != nil,
            let url = HTTPURL(returnAddress)
        else { throw .wrongReturnAddress("redirect_uri must be the page's address: no query, at most 1,024 bytes") }
        let host = HostName(url.origin.host)
        if host.isLoopback { return }
        switch self {
        case .chat:
            let known: [String] = Self.chatAddresses(in: config) + config.clientURLs.map { $0 + "/" }
            let isKnown = known.compactMap { HTTPURL($0) }.contains {
                $0.origin == url.origin && $0.target == url.target
            }
            guard isKnown else { throw .wrongReturnAddress("\(returnAddress) is not the client_url of a node") }
        case .dashboard:
            let names: [String] = config.security.adminHosts + [config.security.adminHost] + config.nodes.map(\.host)
            guard names.contains(where: { HostName($0) == host }) else {
                throw .wrongReturnAddress("\(host.text) is neither a node's host nor among security.admin_hosts")
            }
        }
    }

    /// Returns the URLs at which users open the chat, without duplicates.
    static func chatAddresses(in config: ClusterConfig) -> [String] {
        Set(config.nodes.map { ($0.clientURL ?? $0.directURL(config.security)) + "/" }).sorted()
    }
}
