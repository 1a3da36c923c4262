/// The error for an environment variable that can't be used. The description names the variable, and contains no
/// password.
package struct EnvironmentError: Error, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }
}

extension HTTPClient.Options {
    /// Creates options with the proxies and the certificate authorities that the environment variables name.
    package init(environment: [String: String]) throws(EnvironmentError) {
        self.init()
        proxies = try ProxySettings(environment: environment)
        authorities = try TrustedCAs(environment: environment)
    }
}
