package import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostConfig
internal import RoostNode
internal import RoostSystem

/// The options that tell a command how to reach the nodes' admin ports.
package struct AdminAccess: ParsableArguments, Sendable {
    @Option(help: "A node's admin endpoint, as http://host:port; may be repeated (default: from the cluster file).")
    var admin: [String] = []

    @OptionGroup var token: AdminToken
    @OptionGroup package var config: ConfigOptions

    package init() {}

    /// Returns the admin ports and their tokens. They come from the command line, or else from the cluster file and the
    /// data directories of the nodes on this machine.
    package func endpoints() throws -> [AdminEndpoint] { try endpoints(from: \.adminEndpoints) }

    /// - Parameter listed: returns the endpoints for a command line that names neither a URL nor a token.
    func endpoints(from listed: (ClusterConfig) -> [AdminEndpoint]) throws -> [AdminEndpoint] {
        let given = try token.value()
        guard admin.isEmpty else {
            let urls = try ServerAddress.urls(in: admin, of: "--admin")
            guard let file = try config.loadIfPresent(for: .caller), given == nil else {
                return urls.map { AdminEndpoint(url: $0, token: given) }
            }
            // The token in the installed package's cluster file must not be sent to the URLs of other clusters.
            let own = file.adminURLs.compactMap { ServerAddress($0) }
            let isForeign = config.isInstalled && !urls.compactMap { ServerAddress($0) }.allSatisfy(own.contains)
            return urls.map { AdminEndpoint(url: $0, in: file, fallback: isForeign ? nil : file.security.adminToken) }
        }
        let file = try config.load(for: .caller)
        if let given { return file.adminURLs.map { AdminEndpoint(url: $0, token: given) } }
        let endpoints = listed(file)
        guard endpoints.allSatisfy({ $0.token == nil }), !ConfigFile.isLoopback(file.security.adminHost) else {
            return endpoints
        }
        // A token is needed but missing. Loading the file as a node does, with its secrets, reports why the token
        // cannot be read.
        return listed(try config.load())
    }
}

/// The options that name the token for all admin ports that a command calls.
struct AdminToken: ParsableArguments, Sendable {
    @Option(
        help: """
            Token of the admin endpoint (default: a local node's own, else security.admin_token in the cluster file).
            """)
    var adminToken: String?

    @Option(help: "A file with that token, such as admin-token in the data directory of a node that no file lists.")
    var adminTokenFile: String?

    func value() throws -> String? {
        guard let path = adminTokenFile else { return adminToken }
        try require(adminToken == nil, "--admin-token and --admin-token-file cannot be combined")
        guard let file = FileHandle(forReadingAtPath: path), let data = try? file.read(upToCount: 16_384) else {
            throw Failure("--admin-token-file: \(path) cannot be read, or is empty", .usage)
        }
        do { return try TextEncoding.text(data).trimmingCharacters(in: .whitespacesAndNewlines) } catch {
            throw Failure("--admin-token-file: \(path) \(error.reason)", .usage)
        }
    }
}
