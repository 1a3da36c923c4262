internal import Foundation
internal import RoostModel
internal import RoostNode

/// `files.s3` of `cluster.json`. What it leaves out is empty here, and comes from the node's environment.
enum S3Keys {
    static func read(_ files: inout ConfigSection) throws(ConfigError) -> ClusterConfig.S3? {
        guard let value = files.take("s3") else { return nil }
        var section = try ConfigSection(value, path: files.keyPath("s3"))
        let endpoint = try section.optionalString("endpoint")
        if let endpoint, S3Address.parts(of: endpoint) == nil {
            throw section.failure("endpoint", S3Address.endpointRule)
        }
        let bucket = try section.string("bucket")
        guard !bucket.isEmpty, PercentEncoding.encode(bucket) == bucket else {
            throw section.failure("bucket", "must consist of letters, digits, '.', '_' and '-'")
        }
        let prefix = try section.optionalString("prefix") ?? ""
        guard !prefix.hasPrefix("/"),
            prefix.split(separator: "/").allSatisfy({ PercentEncoding.encode(String($0)) == $0 })
        else {
            throw section.failure(
                "prefix", "must be a relative path of letters, digits, '.', '_' and '-', such as chat/")
        }
        var settings = ClusterConfig.S3(
            endpoint: endpoint ?? "", bucket: bucket, prefix: prefix,
            region: try section.optionalString("region") ?? "",
            accessKey: "", secretKey: "")
        settings.bucketInHost = try section.optionalBool("bucket_in_host") ?? false
        try readKeys(&section, into: &settings)
        try section.finish()
        do { _ = try S3Address(settings, AWSEnvironment([:])) } catch {
            throw ConfigError(path: section.path, reason: error.description)
        }
        return settings
    }

    private static func readKeys(_ section: inout ConfigSection, into settings: inout ClusterConfig.S3)
        throws(ConfigError)
    {
        let id = try section.optionalString("access_key")
        let secret = try section.optionalString("secret_key")
        let token = try section.optionalString("session_token")
        if id == nil, secret == nil, token == nil { return }
        let reason = "is missing or empty: set both access_key and secret_key, or neither to use the environment's"
        guard let id, !id.isEmpty else { throw section.failure("access_key", reason) }
        guard let secret, !secret.isEmpty else { throw section.failure("secret_key", reason) }
        (settings.accessKey, settings.secretKey, settings.sessionToken) = (id, secret, token == "" ? nil : token)
    }
}
