internal import Foundation
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
package import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Reads `cluster.json` strictly: an unknown, missing, duplicate or out-of-range key is an error that names it.
package enum ConfigFile {
    /// Larger files are refused unread.
    private static let maxBytes = 1_048_576

    /// Reads one feature's settings from the top level of the file.
    package typealias FeatureKeys = @Sendable (ConfigSection, inout ClusterConfig) throws(ConfigError) -> Void

    /// Who reads the file.
    package enum Reader: Sendable {
        case node
        /// A command that only calls nodes. The operator's shell need not have the node's secrets.
        case caller
    }

    /// Relative paths in it are relative to the file's directory.
    package static func load(
        path: String, features: [FeatureKeys], for reader: Reader
    ) throws(ConfigError) -> ClusterConfig {
        let url = URL(fileURLWithPath: path)
        let directory = url.standardizedFileURL.deletingLastPathComponent().path
        // systemd gives these to the service, and a command in a shell needs the same.
        let beside = try serviceVariables(beside: path)
        return try parse(
            try read(path, atMost: maxBytes, orUTF16: true), name: url.lastPathComponent, directory: directory,
            environment: ProcessInfo.processInfo.environment.merging(beside) { own, _ in own }, features: features,
            for: reader)
    }

    /// The variables of the `roost.env` in the directory of a cluster file. Empty if this user cannot open such a file.
    package static func serviceVariables(beside path: String) throws(ConfigError) -> [String: String] {
        let file = URL(fileURLWithPath: path).standardizedFileURL.deletingLastPathComponent().path + "/roost.env"
        guard (try? BoundedFile.read(file, atMost: maxBytes)) != nil else { return [:] }
        return ConfigReferences.variables(in: try read(file, atMost: maxBytes))
    }

    /// The text of a small file, in UTF-8.
    /// - Parameter orUTF16: whether the file may also be UTF-16 with a byte order mark.
    package static func read(_ path: String, atMost limit: Int, orUTF16: Bool = false) throws(ConfigError) -> [UInt8] {
        let bytes: [UInt8]?
        do { bytes = try BoundedFile.read(path, atMost: limit) } catch {
            throw ConfigError(path: path, reason: error.reason)
        }
        guard let bytes else { throw ConfigError(path: path, reason: "is larger than \(limit >> 10) KiB") }
        do { return Array(try TextEncoding.text(bytes, orUTF16: orUTF16).utf8) } catch {
            throw ConfigError(path: path, reason: error.reason)
        }
    }

    /// - Parameters:
    ///   - name: of the file, for messages.
    ///   - directory: what relative paths are relative to; absolute.
    package static func parse(
        _ bytes: [UInt8], name: String, directory: String, environment: [String: String], features: [FeatureKeys],
        for reader: Reader
    ) throws(ConfigError) -> ClusterConfig {
        let references = ConfigReferences(environment: environment, directory: directory, reader: reader)
        let config = try bytes.withUnsafeBufferPointer { text throws(ConfigError) in
            let json: JSONNode
            do throws(JSONError) { json = try .unambiguousRoot(of: UnsafeRawBufferPointer(text)) } catch {
                let lines = bytes.prefix(error.offset).split(separator: 0x0a, omittingEmptySubsequences: false)
                let advice = TextEncoding.advice(for: bytes, at: error.offset).map { "; \($0)" } ?? ""
                throw ConfigError(
                    path: "\(name):\(lines.count):\((lines.last?.count ?? 0) + 1)", reason: error.reason + advice)
            }
            return try Self.config(ConfigValue(path: "", json: json, references: references).section(), features)
        }
        try checkTogether(config, for: reader)
        return config
    }

    private static func config(
        _ root: ConfigSection, _ features: [FeatureKeys]
    ) throws(ConfigError) -> ClusterConfig {
        let cluster = try root.require("cluster").name()
        let nodes = try NodeKeys.read(root.require("nodes"))
        let replication = try root.require("replication").integer(in: 1...Int.max)
        guard replication <= nodes.count else {
            throw root.failure("replication", "\(replication) is more than the \(nodes.count) nodes")
        }
        var config = ClusterConfig(cluster: cluster, replication: replication, nodes: nodes)
        config.partitions = try root.take("partitions")?.integer(in: 1...1_024) ?? config.partitions
        for readKeys in features { try readKeys(root, &config) }
        try root.take("limits")?.section().finish(reading: ConfigKnobs.limits, into: &config.limits)
        try root.take("timing")?.section().finish(reading: ConfigKnobs.timing, into: &config.timing)
        try root.take("durability")?.section().finish(reading: ConfigKnobs.durability, into: &config.durability)
        if let security = try root.take("security")?.section() {
            try SecurityKeys.read(security, into: &config.security)
            try security.finish(reading: ConfigKnobs.security, into: &config.security)
        }
        if let value = root.take("silence_warnings") {
            let rule = "must be one of " + StandingWarning.allCases.map(\.rawValue).joined(separator: ", ")
            let names = try value.strings(rule) { StandingWarning(rawValue: $0) != nil }
            config.silencedWarnings = Set(names.compactMap(StandingWarning.init))
        }
        try root.finish()
        config.warnings += NodeKeys.warnings(about: nodes)
        if config.security.certificates == nil, nodes.allSatisfy({ isLoopback($0.host) }) {
            config.security.localAuthority = authorityDirectory(of: nodes)
        }
        return config
    }

    /// Checks constraints between settings.
    private static func checkTogether(_ config: ClusterConfig, for reader: Reader) throws(ConfigError) {
        let timing = config.timing
        guard timing.raftHeartbeatMilliseconds * 2 <= timing.electionMilliseconds else {
            throw ConfigError(
                path: "timing.raft_heartbeat_ms",
                reason: "must be at most half of timing.election_ms, or leaders are replaced needlessly")
        }
        guard timing.probeTimeoutMilliseconds < timing.probeMilliseconds else {
            throw ConfigError(path: "timing.probe_timeout_ms", reason: "must be below timing.probe_ms")
        }
        guard timing.proposalRetryMilliseconds <= timing.proposalTimeoutMilliseconds else {
            throw ConfigError(path: "timing.proposal_retry_ms", reason: "must be at most timing.proposal_timeout_ms")
        }
        let security = config.security
        let hasToken = security.adminToken != nil || !security.adminTokens.isEmpty
        guard isLoopback(security.adminHost) || hasToken || reader == .caller else {
            throw ConfigError(
                path: "security.admin_host", reason: "other than loopback needs security.admin_token")
        }
    }

    package static let nameRule = "must be 1 to 64 letters, digits, '.', '_' or '-'"
    package static let zoneRule = "must be at most 64 bytes"
    package static let hostRule = "must be a host name or an IP address"

    package static func isName(_ text: String) -> Bool { DeviceID(text) != nil }
    package static func isZone(_ text: String) -> Bool { text.utf8.count <= 64 }

    /// A host as operators write it, where an IPv6 address may have brackets. Nil if it is none.
    package static func host(from text: String) -> String? {
        let hasBrackets = text.hasPrefix("[") && text.hasSuffix("]") && text.contains(":")
        let host = hasBrackets ? String(text.dropFirst().dropLast()) : text
        return HostName.isHost(host) ? host : nil
    }

    package static func isLoopback(_ host: String) -> Bool { HostName(host).isLoopback }
}

extension ConfigFile {
    /// Returns the default folder of the CA for nodes on one machine: `ca` in the common parent of their data
    /// directories, so that it survives the loss of any of them.
    package static func authorityDirectory(of nodes: [ClusterConfig.Node]) -> String? {
        let parents = nodes.map { node in node.dataDirectory.split(separator: "/").dropLast() }
        guard let first = parents.first else { return nil }
        let common = first.indices.prefix { index in
            parents.allSatisfy { index < $0.endIndex && $0[index] == first[index] }
        }
        let path = common.isEmpty ? first : first[..<common.upperBound]
        return "/" + path.joined(separator: "/") + (path.isEmpty ? "ca" : "/ca")
    }
}
