internal import ArgumentParser
internal import Foundation
internal import RoostCertificates
internal import RoostConfig
internal import RoostHTTPClient
internal import RoostNode
internal import RoostOperations
internal import RoostSystem

/// The locations of the Debian package's files, and of Caddy's and coturn's configuration.
enum SetupPaths {
    static let directory: String = "/etc/roost"
    static let cluster: String = directory + "/cluster.json"
    static let environment: String = directory + "/roost.env"
    static let certificates: String = directory + "/tls"
    static let data: String = "/var/lib/roost/data"
    static let caddyfile: String = Caddy.directory + "/Caddyfile"
    static let relayConfig: String = "/etc/turnserver.conf"
    static let relayTemplate: String = "/usr/lib/roost/turnserver.conf"
    static let relaySecret: String = directory + "/turn-secret"
}

/// Everything that `roost setup` finds out about a machine before it plans its steps. The default values describe a
/// machine on which nothing is installed.
struct MachineFacts {
    /// The `cluster.json` that the Debian package ships. A dry run shows this text if it cannot read the real file.
    static let packagedClusterText: String = """
        {
          "cluster": "roost",
          "replication": 1,
          "nodes": [
            {"id": "node-1", "host": "127.0.0.1", "client_port": 8001, "peer_port": 7001, "admin_port": 9001, \
        "data_dir": "\(SetupPaths.data)"}
          ]
        }

        """

    var hasSystemd: Bool = false
    var hasPackage: Bool = false
    var hasCaddy: Bool = false
    var isCaddyAdminOff: Bool = false
    var caddyNeedsLogFilter: Bool = false
    var node: UnitState = UnitState()
    var caddy: UnitState = UnitState()
    var backupTimer: UnitState = UnitState()
    var relay: UnitState = UnitState()

    /// The contents of the files that setup may change, by path. A file that does not exist has no entry.
    var files: [String: String] = [:]
    var caddyfileChangedAt: Date?
    var relayConfigChangedAt: Date?
    /// Whether this user may not read `/etc/roost`, so that a dry run must assume the package's files.
    var areFilesHidden: Bool = false
    /// The reasons why files that exist cannot be used.
    var fileProblems: [Failure] = []
    /// The contents of `cluster.json`, or nil if it is invalid.
    var config: ClusterConfig?
    /// The first of the nodes' data directories that is not empty.
    var usedDataDirectory: String?
    var certificateExpires: Date?
    var now: Date = Date(timeIntervalSince1970: 0)
    /// A random text, for a relay that has no secret yet.
    var newSecret: String = ""

    var resolved: [String: IPAddress] = [:]
    var addresses: Set<IPAddress> = []
    /// The IPv4 address of the machine's public name. Behind NAT, it is not one of `addresses`.
    var publicIPv4: IPAddress?
    /// The sockets of other programs that occupy a port which Caddy or the node needs.
    var conflicts: [Listener] = []

    /// What the running cluster reports about itself. It is nil unless the node runs and responds.
    var cluster: ClusterState?
    /// Whether Caddy has a site for the domain, and a WebSocket can be opened through that site.
    var siteWorks: Bool = false

    var clusterText: String { files[SetupPaths.cluster] ?? Self.packagedClusterText }
    var caddyfile: Caddyfile { Caddyfile(files[SetupPaths.caddyfile] ?? "") }

    /// Whether Caddy has loaded its present file in the last half hour. Each load makes Caddy ask Let's Encrypt anew
    /// for a missing certificate, which can fail twice, and five failures in an hour lock the name out. Caddy's own
    /// retries go to a test server first, and do not count.
    var hasCaddyJustLoaded: Bool {
        guard caddy.isActive, let loaded = caddy.changedAt, let written = caddyfileChangedAt else { return false }
        return written <= loaded && now.timeIntervalSince(loaded) < 30 * 60
    }
}

extension MachineFacts {
    private static let maxFileBytes: Int = 1_048_576

    /// Gathers the facts about this machine without changing anything.
    static func observe(for request: SetupRequest, node: InstalledNode) async -> MachineFacts {
        var facts = MachineFacts(now: Date(), newSecret: hex(randomBytes(32)))
        await facts.observeServices()
        facts.observeFiles(for: request)
        facts.observeNetwork(for: request)
        if facts.relay.isInstalled { await facts.observeRelay(for: request) }
        if facts.node.isActive, !facts.areFilesHidden, await node.readinessProblem() == nil {
            facts.cluster = try? await node.state()
        }
        if facts.caddy.isActive, facts.caddyfile.hasOwnSite(for: request.domain) {
            facts.siteWorks = await node.handshakeProblem(at: "https://\(request.domain)") == nil
        }
        return facts
    }

    private mutating func observeServices() async {
        hasSystemd = isFolder("/run/systemd/system") == true
        hasPackage = isFolder(SetupPaths.directory) == true
        hasCaddy = access(Caddy.program, X_OK) == 0
        if hasCaddy {
            isCaddyAdminOff = await Caddy.isAdminOff
            caddyNeedsLogFilter = await Caddy.needsLogFilter
        }
        guard hasSystemd else { return }
        node = await Systemd.state(of: "roost.service")
        caddy = await Systemd.state(of: "caddy.service")
        backupTimer = await Systemd.state(of: "roost-backup.timer")
        relay = await Systemd.state(of: "coturn.service")
        hasPackage = hasPackage && node.isInstalled
        hasCaddy = hasCaddy && caddy.isInstalled
    }

    private mutating func observeFiles(for request: SetupRequest) {
        areFilesHidden = hasPackage && access(SetupPaths.directory, X_OK) != 0
        var paths = [SetupPaths.cluster, SetupPaths.environment, SetupPaths.caddyfile]
        if let tls = request.bundle?.installedFiles {
            paths += [tls.authority, tls.certificate, tls.key]
            certificateExpires = try? LeafCertificate.read(tls.certificate).expires
        }
        for path in paths where isFolder(path) != nil { read(path) }
        caddyfileChangedAt = Self.modificationDate(of: SetupPaths.caddyfile)
        do {
            config =
                files[SetupPaths.cluster] == nil
                ? try ConfigFile.parse(Array(clusterText.utf8), name: "cluster.json", directory: SetupPaths.directory)
                : try ConfigFile.load(path: SetupPaths.cluster)
        } catch {
            fileProblems.append(Failure("correct \(SetupPaths.cluster) first: \(error)", .configuration))
        }
        usedDataDirectory = ((config?.nodes ?? []).map(\.dataDirectory) + [SetupPaths.data]).first { directory in
            let names = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
            return names.contains { !["lost+found", AdminTokenFile.name].contains($0) }
        }
    }

    private mutating func observeRelay(for request: SetupRequest) async {
        // Only root can read coturn's file, so another user's dry run assumes the package's.
        for path in [SetupPaths.relayConfig, SetupPaths.relayTemplate] where access(path, R_OK) == 0 { read(path) }
        relayConfigChangedAt = Self.modificationDate(of: SetupPaths.relayConfig)
        let entries = await ProgramResult.of("getent", ["ahostsv4", request.domain]).text
        publicIPv4 = IPAddress(String(entries.prefix { !$0.isWhitespace }))
    }

    private static func modificationDate(of path: String) -> Date? {
        let target = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        return try? FileManager.default.attributesOfItem(atPath: target)[.modificationDate] as? Date
    }

    private mutating func read(_ path: String) {
        let bytes: [UInt8]?
        do { bytes = try BoundedFile.read(path, atMost: Self.maxFileBytes) } catch {
            return fileProblems.append(Failure("\(path) \(error.reason)", .noPermission))
        }
        guard let bytes else { return fileProblems.append(Failure("\(path) is larger than 1 MiB", .configuration)) }
        do {
            let text = try TextEncoding.text(bytes, orUTF16: path == SetupPaths.cluster)
            // Other programs read the other files, so those keep their line ends and byte order marks.
            files[path] = path == SetupPaths.cluster ? text : String(decoding: bytes, as: UTF8.self)
        } catch {
            fileProblems.append(Failure("\(path) \(error.reason)", .configuration))
        }
    }

    private mutating func observeNetwork(for request: SetupRequest) {
        addresses = IPAddress.local
        let only = request.bundle == nil ? config?.nodes.first : nil
        for host in [request.domain, only?.boundHost].compactMap(\.self) { resolved[host] = IPAddress(resolving: host) }

        conflicts = Listener.all(on: [80, 443]).filter { !Self.belongs($0, to: caddy, user: "caddy") }
        guard !node.isActive, let config else { return }
        let host = request.bundle?.machine.address ?? only?.boundHost ?? ""
        let wanted = [
            (host, only?.clientPort ?? SetupBundle.clientPort), (host, only?.peerPort ?? SetupBundle.peerPort),
            (config.security.adminHost, only?.adminPort ?? SetupBundle.adminPort),
        ]
        conflicts += Listener.all(on: Set(wanted.filter { Listener.isInUse(host: $0, port: $1) }.map(\.1)))
    }

    private static func belongs(_ listener: Listener, to unit: UnitState, user: String) -> Bool {
        guard unit.processID != nil else { return false }
        if let process = listener.processID { return process == unit.processID }
        return getpwnam(user).map { Int($0.pointee.pw_uid) } == listener.userID
    }
}
