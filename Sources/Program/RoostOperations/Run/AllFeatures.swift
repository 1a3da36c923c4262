internal import RoostAPI
internal import RoostCluster
package import RoostConfig
internal import RoostFiles
internal import RoostHooks
internal import RoostMCP
package import RoostNode
internal import RoostPreviews
internal import RoostPush
internal import RoostSystem
internal import RoostVoiceCalls

extension ServerFeature {
    static let all: [ServerFeature] = [
        .cluster, .keys, .profiles, .accounts, .devices, .presence, .conversations, .adminConversations, .messages,
        .adminMessages, .reactions, .search, .reports, .access, .qrCodes, .webhooks, .files, .push, .threads, .polls,
        .previews, .voiceCalls, .links, .incomingHooks, .agents, .emoji, .teams, .scheduled, .deviceLinks,
    ]

    /// Creates the parts (routes and background work) of all features. No part is started yet.
    static func parts(with services: Services) throws(NodeRunError) -> [any FeaturePart] {
        try all.flatMap(\.parts).map { part throws(NodeRunError) in try part.init(services: services) }
    }
}

extension ConfigFile {
    /// Loads `cluster.json`, including the settings of all features.
    package static func load(path: String, for reader: Reader = .node) throws(ConfigError) -> ClusterConfig {
        try load(path: path, features: ServerFeature.all.map(\.readKeys), for: reader)
    }

    /// Parses the contents of `cluster.json`, including the settings of all features.
    package static func parse(
        _ bytes: [UInt8], name: String, directory: String, environment: [String: String] = [:],
        for reader: Reader = .node
    ) throws(ConfigError) -> ClusterConfig {
        try parse(
            bytes, name: name, directory: directory, environment: environment,
            features: ServerFeature.all.map(\.readKeys), for: reader)
    }
}
