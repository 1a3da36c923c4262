package import ArgumentParser
internal import RoostClient
internal import RoostNode
internal import RoostServer

/// The options that tell a command how to reach the nodes' admin ports.
package struct AdminAccess: ParsableArguments {
    @Option(help: "A node's admin endpoint, as http://host:port; may be repeated (default: from the cluster file).")
    var admin: [String] = []

    @OptionGroup var token: AdminToken
    @OptionGroup package var config: ConfigOptions

    package init() {}

    /// Returns the admin URLs and the admin token. They come from the command line, or else from the cluster file.
    package func endpoints() throws -> (urls: [String], token: String?) {
        guard admin.isEmpty else {
            let urls = try ServerAddress.urls(in: admin, of: "--admin")
            let file = try config.loadIfPresent(for: .caller)
            // The token in the installed package's cluster file must not be sent to the URLs of other clusters.
            let own = file?.adminURLs.compactMap { ServerAddress($0) } ?? []
            let isForeign = config.isInstalled && !urls.compactMap { ServerAddress($0) }.allSatisfy(own.contains)
            return (urls, token.value(or: isForeign ? nil : file))
        }
        var file = try config.load(for: .caller)
        if token.value(or: file) == nil, !ConfigFile.isLoopback(file.security.adminHost) {
            // A token is needed but missing. Loading the file as a node does, with its secrets, reports why the token
            // cannot be read.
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
