internal import Foundation

/// Decides which requests go through which proxy. The settings come from the environment variables `https_proxy`,
/// `http_proxy` and `no_proxy`, in lower or upper case.
package struct ProxySettings: Sendable {
    /// The hosts that never go through a proxy, because there they would mean the proxy's own machine or its own
    /// network link. The last entry is where AWS serves credentials over IPv6.
    private static let local = [
        "localhost", "127.0.0.0/8", "0.0.0.0", "169.254.0.0/16", "::1", "::", "fe80::/10", "fd00:ec2::/32",
    ].compactMap { HostPattern($0) }

    var secure: Proxy?
    var plain: Proxy?
    var exceptions = Self.local
    /// The entries of `no_proxy` that can match no host. Other programs share the variable, so such entries are not
    /// errors.
    package private(set) var ignored: [String] = []

    /// Creates settings without any proxy.
    package init() {}

    package init(environment: [String: String]) throws(EnvironmentError) {
        func find(_ name: String) -> (name: String, value: String)? {
            [name, name.uppercased()].map {
                (name: $0, value: environment[$0, default: ""].trimmingCharacters(in: .whitespacesAndNewlines))
            }.first { !$0.value.isEmpty }
        }
        if let found = find("https_proxy") { secure = try Proxy(found.value, from: found.name) }
        if let found = find("http_proxy") { plain = try Proxy(found.value, from: found.name) }
        guard !all.isEmpty, let list = find("no_proxy")?.value else { return }
        for entry in list.split(whereSeparator: { $0 == "," || $0.isWhitespace }).map(String.init) {
            if let pattern = HostPattern(entry) { exceptions.append(pattern) } else { ignored.append(entry) }
        }
    }

    package var all: [Proxy] { [secure, plain].compactMap { $0 } }

    func proxy(for origin: HTTPURL.Origin) -> Proxy? {
        guard let proxy = origin.isSecure ? secure : plain else { return nil }
        return exceptions.contains { $0.matches(origin) } ? nil : proxy
    }
}

/// An HTTP proxy. Its description leaves out the user name and the password.
package struct Proxy: Sendable, CustomStringConvertible {
    let origin: HTTPURL.Origin
    /// The value of `Proxy-Authorization`.
    let authorization: String?
    private let variable: String

    init(_ text: String, from variable: String) throws(EnvironmentError) {
        if text.lowercased().hasPrefix("socks") && text.contains("://") {
            throw EnvironmentError(
                "\(variable): SOCKS is not supported; name an http:// or https:// proxy, or unset it")
        }
        guard let url = HTTPURL(text.contains("://") ? text : "http://" + text), url.target == "/",
            !text.contains("#"), url.origin.isWellFormed
        else {
            throw EnvironmentError(
                "\(variable) must be like http://proxy.example:3128 or http://user:password@proxy.example:3128, "
                    + "with special characters in the password percent-encoded")
        }
        origin = url.origin
        authorization = url.authorization
        self.variable = variable
    }

    package var description: String { "the proxy \(origin.authority) (\(variable))" }

    /// Returns the error message for a request that the proxy has refused.
    /// - Parameter request: what the proxy was asked to do, such as `CONNECT host:443`.
    func refusal(of request: String, status: Int) -> String {
        // The usual status for a wrong password is 407, but Tinyproxy responds with 401.
        let advice = status == 407 || status == 401 ? ": check the user and password in its URL" : ""
        return "\(self) answered \(status) to \(request)\(advice)"
    }
}

/// How an HTTP request gets to its server.
enum CallRoute {
    case direct
    /// The proxy reads the request and passes it on.
    case forwarded(Proxy)
    /// The request goes through a tunnel to the host of its URL.
    case tunnel(Proxy)
    /// The request goes through a tunnel to an IP address that was resolved and checked on this machine. If the proxy
    /// were given the host's name, it might resolve that to another address.
    case pinned(Proxy)

    init(to origin: HTTPURL.Origin, _ options: HTTPClient.Options) {
        guard let proxy = options.proxies.proxy(for: origin) else {
            self = .direct
            return
        }
        if origin.address != nil || origin.isWellFormed && options.proxyMayResolve(origin) {
            self = origin.isSecure ? .tunnel(proxy) : .forwarded(proxy)
        } else {
            self = .pinned(proxy)
        }
    }
}
