package import ArgumentParser
internal import RoostClient
internal import RoostNode
internal import RoostServer

/// How a command reaches the admin ports.
package struct AdminAccess: ParsableArguments {
    @Option(help: "A node's admin endpoint, as http://host:port; may be repeated (default: from the cluster file).")
    var admin: [String] = []

    @OptionGroup var token: AdminToken
    @OptionGroup package var config: ConfigOptions

    package init() {}

    /// As the command line gives them, or else the cluster file.
    package func endpoints() throws -> (urls: [String], token: String?) {
        guard admin.isEmpty else {
            let urls = try ServerAddress.urls(in: admin, of: "--admin")
            let file = try config.loadIfPresent(for: .caller)
            // The package's token is not for other clusters.
            let own = file?.adminURLs.compactMap { ServerAddress($0) } ?? []
            let isForeign = config.isInstalled && !urls.compactMap { ServerAddress($0) }.allSatisfy(own.contains)
            return (urls, token.value(or: isForeign ? nil : file))
        }
        var file = try config.load(for: .caller)
        if token.value(or: file) == nil, !ConfigFile.isLoopback(file.security.adminHost) {
            // The token is needed, so this says why it cannot be had.
            file = try config.load()
        }
        return (file.adminURLs, token.value(or: file))
    }
}

struct AdminToken: ParsableArguments {
    @Option(help: "Token of the admin endpoint (default: security.admin_token in the cluster file).")
    var adminToken: String?

    func value(or file: ClusterConfig?) -> String? { adminToken ?? file?.security.adminToken }
}
