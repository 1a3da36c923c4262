/// The section `files` of `cluster.json`.
package struct FileConfig: Sendable, Equatable {
    /// The size of the largest file. 0 turns uploads off.
    package var maxFileBytes = 104_857_600
    /// How many bytes one user may upload in a day, in the whole cluster. 0 means no limit.
    package var bytesPerDayUser = 1_073_741_824
    /// The rate limit for all file traffic of one node.
    package var bytesPerSecond = 33_554_432
    /// The space on a node's disk that files may not use, so that it stays free for the replicated log.
    package var minFreeBytes = 536_870_912
    /// How long an uploaded file is kept if no message uses it.
    package var unusedSeconds = 86_400
    /// The pause between two sweeps, which check all files and remove the unused ones.
    package var sweepSeconds = 900
    /// The S3 bucket that stores the files. If it is nil, files are kept on the nodes' disks.
    package var s3: S3Config?
    package init() {}

    /// The size of the largest file that a user can upload. A file must also fit into the allowance of one day.
    package var largestUploadBytes: Int { bytesPerDayUser > 0 ? min(maxFileBytes, bytesPerDayUser) : maxFileBytes }
}

/// The location of an S3 bucket, and the credentials for it.
package struct S3Config: Sendable, Equatable {
    package var endpoint: String
    package var bucket: String
    package var prefix: String
    package var region: String
    package var accessKey: String
    package var secretKey: String
    /// The token that AWS issues together with temporary keys.
    package var sessionToken: String?
    /// Whether requests name the bucket in the host instead of the path.
    package var bucketInHost = false
    package init(
        endpoint: String, bucket: String, prefix: String, region: String, accessKey: String, secretKey: String
    ) {
        self.endpoint = endpoint
        self.bucket = bucket
        self.prefix = prefix
        self.region = region
        self.accessKey = accessKey
        self.secretKey = secretKey
    }
}
