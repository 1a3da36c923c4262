package import RoostAPI
internal import RoostChat
internal import RoostConfig
internal import RoostHTTPClient
internal import RoostModel
internal import RoostNode

extension ServerFeature {
    package static let files = ServerFeature(
        parts: [FileRoutes.self, TransferRoutes.self], readKeys: FileKeys.read,
        imports: { $0.as(FileCommand.self) != nil })
}

/// Reads the section `files` of the cluster's configuration.
private enum FileKeys {
    private static var knobs: [ConfigKnob<FileConfig>] {
        [
            .init("max_file_bytes", \.maxFileBytes, 0...4_294_967_296),
            .init("bytes_per_day_user", \.bytesPerDayUser, 0...1_099_511_627_776),
            .init("bytes_per_second", \.bytesPerSecond, 1_048_576...4_294_967_296),
            .init("min_free_bytes", \.minFreeBytes, 0...1_125_899_906_842_624),
            .init("unused_seconds", \.unusedSeconds, 1...31_536_000),
            .init("sweep_seconds", \.sweepSeconds, 1...86_400),
        ]
    }

    static func read(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        config.features.files = try root.confidential("files", files) ?? config.features.files
    }

    private static func files(_ value: ConfigValue) throws(ConfigError) -> FileConfig {
        let section = try value.section()
        var files = FileConfig()
        files.s3 = try section.take("s3").map(s3)
        try section.finish(reading: knobs, into: &files)
        return files
    }

    /// Reads the section `files.s3`. Settings that the section leaves out stay empty here, and come from the node's
    /// environment variables later.
    private static func s3(_ value: ConfigValue) throws(ConfigError) -> S3Config {
        let section = try value.section()
        let endpoint = try section.take("endpoint")?.string(S3Address.endpointRule) { S3Address.parts(of: $0) != nil }
        let bucket = try section.require("bucket").string("must consist of letters, digits, '.', '_' and '-'") {
            !$0.isEmpty && PercentEncoding.encode($0) == $0
        }
        let rule = "must be a relative path of letters, digits, '.', '_' and '-', such as chat/"
        let prefix = try section.take("prefix")?.string(rule) {
            !$0.hasPrefix("/") && $0.split(separator: "/").allSatisfy { PercentEncoding.encode(String($0)) == $0 }
        }
        var settings = S3Config(
            endpoint: endpoint ?? "", bucket: bucket, prefix: prefix ?? "",
            region: try section.take("region")?.string() ?? "", accessKey: "", secretKey: "")
        settings.bucketInHost = try section.take("bucket_in_host")?.bool() ?? false
        try readKeys(section, into: &settings)
        try section.finish()
        do { _ = try S3Address(settings, AWSEnvironment([:])) } catch { throw value.failure(error.description) }
        return settings
    }

    private static func readKeys(_ section: ConfigSection, into settings: inout S3Config) throws(ConfigError) {
        let id = try section.take("access_key")?.string(isSecret: true)
        let secret = try section.take("secret_key")?.string(isSecret: true)
        let token = try section.take("session_token")?.string(isSecret: true)
        if id == nil, secret == nil, token == nil { return }
        let reason = "is missing or empty: set both access_key and secret_key, or neither to use the environment's"
        guard let id, !id.isEmpty else { throw section.failure("access_key", reason) }
        guard let secret, !secret.isEmpty else { throw section.failure("secret_key", reason) }
        settings.accessKey = id
        settings.secretKey = secret
        settings.sessionToken = token == "" ? nil : token
    }
}
