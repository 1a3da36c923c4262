internal import Foundation
internal import RoostCLI
internal import RoostOperations

/// A cluster of its own on this machine: nodes as processes on free ports of loopback, files and logs in one directory.
/// It lives no longer than this process.
final class LocalCluster: @unchecked Sendable {
    // Unchecked: `children`, `installed` and `isRouted` are touched under `lock` only; all else never changes.
    struct Node: Sendable {
        var id: String
        var clientPort: Int
        var peerPort: Int
        var adminPort: Int
    }

    /// Hashed in no time.
    static let cheapPasswords = #","security":{"scrypt_log_n":10}"#

    let directory: String
    /// Those of `cluster.json`, then those that may join.
    let nodes: [Node]
    let founders: Int
    private let name: String
    private let program: String
    private let replication: Int
    private let settings: String
    private let lock = NSLock()
    private var children: [Int: ChildProcess] = [:]
    private var installed: [Int: String] = [:]
    private var isRouted = false

    /// - Parameters:
    ///   - directory: created if missing.
    ///   - spares: nodes that are not in the file, and join when started.
    ///   - settings: more keys for `cluster.json`, each preceded by a comma.
    init(
        name: String, directory: String, program: String, nodes count: Int, spares: Int = 0, replication: Int? = nil,
        settings: String
    ) throws {
        self.name = name
        self.directory = directory
        self.program = program
        self.settings = Self.admittingAnybody(settings)
        self.replication = replication ?? min(3, count)
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        founders = count
        let ports = try FreePorts.take((count + spares) * 3)
        nodes = (0..<count + spares).map {
            Node(
                id: "node-\($0 + 1)", clientPort: ports[3 * $0], peerPort: ports[3 * $0 + 1],
                adminPort: ports[3 * $0 + 2])
        }
        try write(UUID().uuidString, to: secretPath)
        try write(configuration(peerPorts: nodes.map(\.peerPort)), to: configPath)
    }

    var configPath: String { directory + "/cluster.json" }
    var secretPath: String { directory + "/cluster.secret" }

    /// A node's admin port, with the token that the node has now. A node that has not started yet has none.
    func adminEndpoint(_ node: Int) -> AdminEndpoint {
        let file = AdminTokenFile(in: "\(directory)/data/\(nodes[node].id)")
        return AdminEndpoint(url: "http://127.0.0.1:\(nodes[node].adminPort)", token: try? file.read())
    }

    /// Lets anybody sign up with any password, unless the settings have those keys themselves.
    private static func admittingAnybody(_ settings: String) -> String {
        var settings = settings
        for (section, key, value) in [("auth", "registration", #""open""#), ("limits", "password_min", "1")] {
            guard !settings.contains(#""\#(key)":"#) else { continue }
            let start = #""\#(section)":{"#
            let entry = start + #""\#(key)":\#(value)"#
            settings = settings.contains(start) ? settings.replacing(start, with: entry + ",") : settings + ",\(entry)}"
        }
        return settings
    }

    private func configuration(peerPorts: [Int]) -> String {
        let list = zip(nodes.prefix(founders), peerPorts).map { node, peerPort in
            #"{"id":"\#(node.id)","host":"127.0.0.1","client_port":\#(node.clientPort),"peer_port":\#(peerPort),"#
                + #""admin_port":\#(node.adminPort),"data_dir":"data/\#(node.id)"}"#
        }
        return #"{"cluster":"\#(name)","replication":\#(replication),"#
            + #""nodes":[\#(list.joined(separator: ","))]\#(settings)}"#
    }

    private func write(_ text: String, to path: String) throws {
        try Data(text.utf8).write(to: URL(fileURLWithPath: path))
    }

    /// Each node's file, which is `cluster.json` where there are no proxies.
    func configPath(of node: Int) -> String {
        lock.withLock { isRouted } ? "\(directory)/\(nodes[node].id).json" : configPath
    }

    /// From now on a node dials another at the port of its proxy, if it has one. Before the first node is started.
    func route(through proxy: (_ node: Int, _ other: Int) -> Int?) throws {
        lock.withLock { isRouted = true }
        for node in nodes.indices {
            let ports = nodes.indices.map { proxy(node, $0) ?? nodes[$0].peerPort }
            try write(configuration(peerPorts: ports), to: configPath(of: node))
        }
    }

    // MARK: Processes

    /// The node runs this program from its next start on.
    func install(_ program: String, on node: Int) { lock.withLock { installed[node] = program } }

    /// - Parameter peerPort: where it listens for the others, if not where their files say.
    @discardableResult
    func start(_ node: Int, logLevel: String = "info", peerPort: Int? = nil) throws -> ChildProcess {
        let own = nodes[node]
        var arguments = [
            "node", "--id", own.id, "--config", configPath(of: node), "--log-level", logLevel, "--exit-with-parent",
            "--cluster-secret-file", secretPath,
        ]
        if node >= founders {
            arguments += [
                "--join", "127.0.0.1:\(nodes[0].peerPort)", "--client-port", String(own.clientPort), "--peer-port",
                String(own.peerPort), "--admin-port", String(own.adminPort), "--data-dir",
                "\(directory)/data/\(own.id)",
            ]
        }
        if let peerPort { arguments += ["--peer-port", String(peerPort)] }
        let program = lock.withLock { installed[node] } ?? program
        let child = try ChildProcess(program, arguments, log: "\(directory)/\(own.id)")
        lock.withLock { children[node] = child }
        return child
    }

    /// The process started last; nil if there was none.
    func child(_ node: Int) -> ChildProcess? { lock.withLock { children[node] } }

    /// Ends all processes, as a crash would.
    func killAll() {
        let running = lock.withLock { Array(children.values) }
        ChildProcess.killAndWait(running)
    }

    /// Ends all, and leaves nothing behind.
    func remove() {
        killAll()
        try? FileManager.default.removeItem(atPath: directory)
    }
}
