internal import Foundation
internal import RoostModel
internal import RoostNode

/// `files.s3` of `cluster.json`.
enum S3Keys {
    static func read(_ files: inout ConfigSection) throws(ConfigError) -> ClusterConfig.S3? {
        guard let value = files.take("s3") else { return nil }
        var section = try ConfigSection(value, path: files.keyPath("s3"))
        let endpoint = try section.string("endpoint")
        guard endpoint.hasPrefix("http"), CrossOrigin.isOrigin(endpoint) else {
            throw section.failure("endpoint", "must be an address such as https://s3.example, without a path")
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
        let settings = ClusterConfig.S3(
            endpoint: endpoint, bucket: bucket, prefix: prefix,
            region: try section.optionalString("region") ?? "us-east-1", accessKey: try section.string("access_key"),
            secretKey: try section.string("secret_key"))
        try section.finish()
        return settings
    }
}
