internal import RoostHTTPClient
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// Parses the location of a backup, as the options `--to` and `--from` give it: a local directory or an S3 bucket.
enum BackupPlace {
    /// Returns the bucket and prefix of `s3://bucket/prefix`, or nil for a local directory. The other settings are left
    /// empty, to be read from the environment.
    static func bucket(at location: String, for option: String) throws(NodeRunError) -> S3Config? {
        guard location.hasPrefix("s3://") else {
            if let mistake = mistake(in: location) { throw LocalPath.refusal(location, for: option, mistake) }
            try LocalPath.check(location, for: option)
            return nil
        }
        let parts = location.split(separator: "/").dropFirst().map(String.init)
        guard let name = parts.first, !location.hasPrefix("s3:///") else {
            throw LocalPath.refusal(location, for: option, "the bucket is missing: write s3://bucket/prefix")
        }
        guard parts.allSatisfy({ PercentEncoding.encode($0) == $0 }) else {
            throw LocalPath.refusal(
                location, for: option, "use letters, digits, '.', '_' and '-' for bucket and prefix")
        }
        return S3Config(
            endpoint: "", bucket: name, prefix: parts.dropFirst().map { $0 + "/" }.joined(), region: "", accessKey: "",
            secretKey: "")
    }

    /// Returns advice if `location` shows a mistake that is typical for backup locations, such as a misspelt bucket
    /// URL. `LocalPath` checks for the mistakes that any path can have.
    private static func mistake(in location: String) -> String? {
        let text = location.lowercased()
        if text.prefixMatch(of: /\s*(s3[an]?(:|\/\/|$)|arn:aws)/) != nil {
            return "write a bucket as s3://bucket/prefix"
        }
        if text.prefixMatch(of: /https?:|gs:|[^\/]*\.amazonaws\.com/) != nil {
            return "for a service that speaks S3, write s3://bucket/prefix and set AWS_ENDPOINT_URL_S3 to its address"
        }
        if text.prefixMatch(of: /[\w.-]+@[\w.-]+(\/|$)/) != nil {
            return "this names another machine: mount it, or use a local directory and copy that"
        }
        return text.hasPrefix("~") ? "~ was not expanded: write the whole path" : nil
    }
}
