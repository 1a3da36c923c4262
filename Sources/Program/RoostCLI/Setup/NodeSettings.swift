internal import ArgumentParser
internal import Foundation
internal import RoostCertificates
internal import RoostChat
internal import RoostConfig
internal import RoostModel
internal import RoostNode

/// Works out how `roost setup` must change the node's files, and to which address Caddy must then forward.
struct NodeSettings {
    private static let minPasswordLength: Int = 8

    /// The new contents of the files that must change.
    private(set) var changes: [FileChange] = []
    /// The address and port that Caddy forwards to.
    private(set) var upstream: String = ""
    /// Whether the node must be restarted. A node picks up a renewed certificate by itself, but no other change.
    private(set) var needsRestart: Bool = false

    private let facts: MachineFacts
    private let config: ClusterConfig
    private var editor: JSONEditor

    init(_ request: SetupRequest, _ facts: MachineFacts, config: ClusterConfig, relay: RelaySettings) throws(Failure) {
        self.facts = facts
        self.config = config
        editor = JSONEditor(facts.clusterText)
        guard config.security.clientCertificate == nil else {
            throw Failure(
                "the node serves TLS itself: remove client_certificate and client_key from \(SetupPaths.cluster)",
                .configuration)
        }
        if let bundle = request.bundle { try install(bundle) } else { try publish(as: request.domain) }
        if request.admission == .open, config.auth.isRegistrationOpen, config.auth.registrationNeedsTeam {
            editor.set(["auth", "registration"], to: Console.json("open"))
        }
        if config.limits.passwordMin < Self.minPasswordLength {
            editor.set(["limits", "password_min"], to: "\(Self.minPasswordLength)")
        }
        if let urls = relay.urls, !urls.turn.allSatisfy((config.features.calls.turn?.urls ?? []).contains) {
            editor.set(["calls", "stun"], to: Console.json(urls.stun))
            editor.set(["calls", "turn", "urls"], to: Console.json(urls.turn))
            editor.set(["calls", "turn", "secret"], to: Console.json(RelaySettings.secretReference))
        }
        needsRestart = change(SetupPaths.cluster, to: editor.text) || needsRestart
    }

    private mutating func publish(as domain: String) throws(Failure) {
        guard config.nodes.count == 1, let node = config.nodes.first else {
            throw Failure(
                "--domain is for a cluster of one node, and \(SetupPaths.cluster) lists \(config.nodes.count). "
                    + "If this machine was set up from a bundle, use --bundle", .configuration)
        }
        guard let bound = facts.resolved[node.boundHost] else {
            throw Failure("the node's host \(node.boundHost) does not resolve: correct cluster.json", .configuration)
        }
        upstream = authority(host: bound.isWildcard ? bound.loopbackOfSameFamily : bound.text, port: node.clientPort)
        editor.set(["nodes", .index(0), "client_url"], to: Console.json("https://\(domain)"))
        // Caddy's connection to one of this machine's addresses comes from that same address, except on the loopback
        // interface.
        trust(bound.isWildcard || bound.isLoopback ? bound.loopbackOfSameFamily : bound.text)
        selectNode(node.id.name)
    }

    private mutating func install(_ bundle: SetupBundle) throws(Failure) {
        let machine = bundle.machine
        guard IPAddress(machine.address).map(facts.addresses.contains) == true else {
            throw Failure(
                "this bundle is for \(machine.domain), and its address \(machine.address) is not one of this machine",
                .configuration)
        }
        let isMember =
            facts.files[bundle.installedFiles.authority] == bundle.credentials.authority
            && facts.files[bundle.installedFiles.certificate] != nil
        let isSameCluster = isMember && bundle.machines.allSatisfy { config.node(NodeID($0.id)) != nil }
        if let directory = facts.usedDataDirectory, !isSameCluster {
            throw Failure(
                "\(directory) has data that this bundle would replace. To keep it, see \"From one machine to three\" in "
                    + "docs/operating/installing.md. Otherwise stop roost, and move that directory away", .cantCreate)
        }
        if isSameCluster { updateAddresses(from: bundle) } else { found(bundle) }
        for each in bundle.machines { trust(each.address) }
        upstream = authority(
            host: machine.address,
            port: (isSameCluster ? config.node(NodeID(machine.id))?.clientPort : nil) ?? SetupBundle.clientPort)
        try installCredentials(of: bundle, isMember: isMember)
        selectNode(machine.id)
    }

    private mutating func found(_ bundle: SetupBundle) {
        let directory = editor.value(at: ["nodes", .index(0), "data_dir"]) ?? Console.json(SetupPaths.data)
        let nodes = bundle.machines.map {
            """
                {"id": "\($0.id)", "host": "\($0.address)", "client_url": "https://\($0.domain)",
                 "client_port": \(SetupBundle.clientPort), "peer_port": \(SetupBundle.peerPort), \
            "admin_port": \(SetupBundle.adminPort), "data_dir": \(directory)}
            """
        }
        editor.set(["nodes"], to: "[\n\(nodes.joined(separator: ",\n"))\n  ]")
        editor.set(["replication"], to: "3")
        editor.set(["security", "certificates"], to: Console.json(SetupPaths.certificates))
        // The sites of the first machines are public before the last machine can set up the team, so registration must
        // not be open meanwhile.
        if bundle.admission != .open, config.auth.isRegistrationOpen(with: nil) {
            editor.set(["auth", "registration"], to: Console.json("team"))
        }
    }

    private mutating func updateAddresses(from bundle: SetupBundle) {
        for (index, node) in config.nodes.enumerated() {
            guard let machine = bundle.machines.first(where: { $0.id == node.id.name }) else { continue }
            editor.set(["nodes", .index(index), "host"], to: Console.json(machine.address))
            editor.set(["nodes", .index(index), "client_url"], to: Console.json("https://\(machine.domain)"))
        }
    }

    /// Installs the bundle's key and certificates. A node that already belongs to the cluster keeps its certificate,
    /// unless the bundle has a newer one.
    private mutating func installCredentials(of bundle: SetupBundle, isMember: Bool) throws(Failure) {
        let credentials = bundle.credentials
        let tolerance: TimeInterval = 86_400
        if isMember, let expires = facts.certificateExpires, credentials.expires < expires + tolerance { return }
        guard credentials.expires > facts.now else {
            throw Failure("the bundle's certificate has expired: run roost setup --machine again", .configuration)
        }
        // The certificate comes last, so that its presence shows that all three files are there.
        change(bundle.installedFiles.key, to: credentials.key, access: .node)
        change(bundle.installedFiles.authority, to: credentials.authority, access: .node)
        change(bundle.installedFiles.certificate, to: credentials.certificate, access: .node)
        needsRestart = !isMember
    }

    private mutating func trust(_ proxy: String) {
        guard !config.security.trustedProxies.contains(proxy) else { return }
        editor.append(Console.json(proxy), to: ["security", "trusted_proxies"])
    }

    private mutating func selectNode(_ id: String) {
        let line = "ROOST_NODE=\(id)"
        let text = facts.files[SetupPaths.environment] ?? "ROOST_NODE=node-1\n"
        let assignment = /^[ \t]*ROOST_NODE[ \t]*=[ \t]*["']?([^"'\s]*).*$/.anchorsMatchLineEndings()
        let current = text.matches(of: assignment).last?.1
        guard current != id[...] else { return }
        let changed = current == nil ? "\(line)\n\(text)" : text.replacing(assignment, with: line)
        needsRestart = change(SetupPaths.environment, to: changed) || needsRestart
    }

    /// Records the file's new text, unless the file has that text already. Returns whether the file changes.
    @discardableResult
    private mutating func change(_ path: String, to text: String, access: FileChange.Access = .everybody) -> Bool {
        guard facts.files[path] != text else { return false }
        changes.append(FileChange(path: path, text: text, access: access))
        return true
    }
}
