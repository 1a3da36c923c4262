/// The section `files` of `cluster.json`.
package struct FileConfig: Sendable, Equatable {
    /// 0 turns uploads off.
    package var maxFileBytes = 104_857_600
    /// In the whole cluster; 0: no limit.
    package var bytesPerDayUser = 1_073_741_824
    /// All file traffic of one node.
    package var bytesPerSecond = 33_554_432
    /// What files leave free on a node's disk, for the log.
    package var minFreeBytes = 536_870_912
    /// A file that was never sent is removed after so long.
    package var unusedSeconds = 86_400
    /// The pause between two looks at all files.
    package var sweepSeconds = 900
    /// Nil: files are kept on the nodes' disks.
    package var s3: S3Config?
    package init() {}

    /// The size of the largest file that a user can upload. A file must also fit into the allowance of one day.
    package var largestUploadBytes: Int { bytesPerDayUser > 0 ? min(maxFileBytes, bytesPerDayUser) : maxFileBytes }
}

package struct S3Config: Sendable, Equatable {
    package var endpoint: String
    package var bucket: String
    package var prefix: String
    package var region: String
    package var accessKey: String
    package var secretKey: String
    /// Comes with temporary keys.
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
