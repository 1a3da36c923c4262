internal import Foundation
internal import RoostNode
internal import RoostSystem

/// The cluster secret if the file names none. It is created beside the nodes' data, readable only by its owner.
enum UpSecret {
    private static let bytes = 32

    static func path(for config: ClusterConfig) throws -> String {
        if let given = config.security.clusterSecretFile { return given }
        guard let first = config.nodes.first else { throw Failure("nodes: there are none", .configuration) }
        let directory = URL(fileURLWithPath: first.dataDirectory).deletingLastPathComponent()
        let path = directory.appendingPathComponent("cluster.secret").path
        guard !FileManager.default.fileExists(atPath: path) else { return path }
        try? FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        let text = hex(randomBytes(bytes))
        let made = FileManager.default.createFile(
            atPath: path, contents: Data((text + "\n").utf8), attributes: [.posixPermissions: 0o600])
        guard made else { throw Failure("\(path) can't be written", .configuration) }
        return path
    }
}
