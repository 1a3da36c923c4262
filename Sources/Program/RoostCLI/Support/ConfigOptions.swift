internal import ArgumentParser
internal import Foundation
internal import NIOCore
internal import NIOPosix
package import RoostClient
package import RoostConfig
internal import RoostModel
package import RoostNode
internal import RoostOperations

/// The options with which every command finds the cluster file.
package struct ConfigOptions: ParsableArguments, Sendable {
    private static let localPath = "cluster.json"
    private static let installedPath = "/etc/roost/cluster.json"

    @Option(help: "The cluster file (default: $ROOST_CONFIG, else ./cluster.json, else /etc/roost/cluster.json).")
    var config: String?

    @Option(help: "PEM file with more CAs to trust for nodes at https:// (default: $ROOST_CA_FILE).")
    var caFile: String?

    /// Returns TLS settings that also trust the CAs of `--ca-file`, or nil if only the system's CAs are trusted.
    package func tls() throws -> ClientTLS? {
        guard let path = caFile ?? ProcessInfo.processInfo.environment["ROOST_CA_FILE"] else { return nil }
        do throws(RoostError) {
            return try ClientTLS(caFile: path)
        } catch {
            throw Failure("--ca-file: \(error.detail)", .usage)
        }
    }

    private var named: String? {
        config ?? ProcessInfo.processInfo.environment["ROOST_CONFIG"].flatMap { $0.isEmpty ? nil : $0 }
    }

    /// Whether the installed package's cluster file is used by default, because no other file was named or found. This
    /// checks only for the file's folder, because not every user can see into it.
    var isInstalled: Bool {
        named == nil && !FileManager.default.fileExists(atPath: Self.localPath)
            && FileManager.default.fileExists(atPath: "/etc/roost")
    }

    var path: String { named ?? (isInstalled ? Self.installedPath : Self.localPath) }

    package func load(for reader: ConfigFile.Reader = .node) throws -> ClusterConfig {
        guard named != nil || isInstalled || FileManager.default.fileExists(atPath: path) else {
            throw Failure(
                "there is no cluster.json here or in /etc/roost: name the file with --config, "
                    + "or begin with the one in the root of Roost's repository or tarball", .configuration)
        }
        return try ConfigFile.load(path: path, for: reader)
    }

    /// Loads the cluster file for a command that can do without it. A file that was named explicitly must exist.
    func loadIfPresent(for reader: ConfigFile.Reader = .node) throws -> ClusterConfig? {
        let isThere = isInstalled ? access(path, R_OK) == 0 : FileManager.default.fileExists(atPath: path)
        return named != nil || isThere ? try load(for: reader) : nil
    }

    /// Loads the cluster file for a command that writes into the nodes' data directories. It fails if root would write
    /// into the directories of the package's service.
    func loadAsOwner() throws -> ClusterConfig {
        let file = try load()
        for node in file.nodes { try requireOwner(of: node.dataDirectory) }
        return file
    }

    /// Throws if root is about to write into a directory of the package's service. The service runs as its own user,
    /// and could not open the files that root leaves there.
    func requireOwner(of path: String) throws {
        guard isInstalled, let owner = PlaceOwner(of: path) else { return }
        throw Failure(
            "\(path) is for the user \(owner.name): put \"runuser -u \(owner.name) --\" before this command",
            .noPermission)
    }
}

extension ClusterConfig {
    /// Returns the node that `--id` names, or else the nodes on this machine. The result is never empty.
    func localNodes(id: String?) throws -> [Node] {
        if let id {
            guard let node = node(NodeID(id)) else { throw Failure("--id: the file has no node \(id)", .usage) }
            return [node]
        }
        let own = Set(try System.enumerateDevices().compactMap { $0.address?.ipAddress })
        func isHere(_ host: String) -> Bool {
            guard let address = (try? SocketAddress.makeAddressResolvingHost(host, port: 0))?.ipAddress else {
                return false
            }
            return own.contains(address) || ConfigFile.isLoopback(address) || Node.isWildcard(address)
        }
        // Behind NAT, a node's `host` is not an address of its machine, so the address that it listens on counts too. A
        // wildcard address fits every machine, so it counts only in a cluster of one node.
        let local = nodes.filter { node in
            isHere(node.host) || (nodes.count == 1 || !Node.isWildcard(node.boundHost)) && isHere(node.boundHost)
        }
        guard !local.isEmpty else {
            throw Failure("no node's host is an address of this machine: correct the file, or use --id", .configuration)
        }
        return local
    }
}
