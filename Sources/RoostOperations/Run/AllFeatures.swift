internal import RoostFiles
internal import RoostHooks
internal import RoostMCP
package import RoostNode
internal import RoostPreviews
internal import RoostPush
internal import RoostRoutes
package import RoostServer
internal import RoostVoiceCalls

extension ServerFeature {
    /// The features that serve clients. `NodeProcess` adds the parts that only operators call.
    static let all: [ServerFeature] = [
        .keys, .profiles, .accounts, .devices, .presence, .conversations, .adminConversations, .messages,
        .adminMessages, .reactions, .search, .reports, .access, .qrCodes, .webhooks, .files, .push, .threads, .polls,
        .previews, .voiceCalls, .links, .incomingHooks, .agents, .emoji, .teams, .scheduled, .deviceLinks,
    ]

    /// Makes the parts of all features, and the further ones given. None is started yet.
    static func parts(
        with services: Services, and further: [any FeaturePart.Type]
    ) throws(NodeRunError) -> [any FeaturePart] {
        try (further + all.flatMap(\.parts)).map { part throws(NodeRunError) in try part.init(services: services) }
    }
}

extension ConfigFile {
    /// Reads the file with the settings of all features.
    package static func load(path: String, for reader: Reader = .node) throws(ConfigError) -> ClusterConfig {
        try load(path: path, features: ServerFeature.all, for: reader)
    }

    /// Parses a file's contents with the settings of all features.
    package static func parse(
        _ bytes: [UInt8], name: String, directory: String, environment: [String: String] = [:],
        for reader: Reader = .node
    ) throws(ConfigError) -> ClusterConfig {
        try parse(
            bytes, name: name, directory: directory, environment: environment, features: ServerFeature.all, for: reader)
    }
}
