internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
package import RoostNode

/// The result of checking the S3 bucket that the setting `files.s3` names. The check only reads, so it cannot tell
/// whether the keys may write.
package struct BucketCheck: Sendable, Equatable {
    package enum Severity: Sendable { case ok, warning, failure }

    package let severity: Severity
    package let finding: String
    /// What the operator should do, or an empty string if all is well.
    package let remedy: String

    /// Checks the bucket from a process other than the node. That process may lack the node's environment variables, so
    /// incomplete settings give only a warning.
    package static func run(_ settings: S3Config) async -> BucketCheck {
        do {
            return await run(try S3Bucket(settings, environment: ProcessInfo.processInfo.environment))
        } catch {
            return BucketCheck(
                severity: .warning, finding: "bucket \(settings.bucket): not checked: \(error)",
                remedy: "Run this command with the AWS_ variables that the node has.")
        }
    }

    static func run(_ bucket: S3Bucket) async -> BucketCheck {
        func result(_ severity: Severity, _ finding: String, _ remedy: String = "") -> BucketCheck {
            BucketCheck(severity: severity, finding: "bucket \(bucket.name): \(finding)", remedy: remedy)
        }
        do {
            let response = try await ask(bucket, key: bucket.prefix + "roost-check-\(UUID())")
            guard response.status == 404, response.body.readableBytes == 0 || XMLText(response.body)["Code"] != nil
            else {
                return result(
                    .failure, "\(bucket.client.address.host) does not answer like S3",
                    "Set files.s3.endpoint to the address of the S3 API.")
            }
        } catch {
            return result(
                .failure, "\(error)",
                "Uploads and downloads fail. Check files.s3, and that the keys have s3:GetObject and s3:ListBucket.")
        }
        guard let versioning = try? await ask(bucket, query: "versioning=") else {
            return result(.ok, "can be read; whether it keeps versions is not known")
        }
        guard XMLText(versioning.body)["Status"] == "Enabled" else { return result(.ok, "can be read") }
        guard let lifecycle = try? await ask(bucket, query: "lifecycle=") else {
            return result(
                .warning, "keeps versions, and its lifecycle rules cannot be read",
                "Make sure that a rule expires noncurrent versions, and allow s3:GetLifecycleConfiguration."
            )
        }
        let expires = XMLText(lifecycle.body).sections("Rule").contains { rule in
            rule["Status"] == "Enabled" && rule["NoncurrentVersionExpiration"] != nil
                && bucket.prefix.hasPrefix(rule["Prefix"] ?? "") && rule["Tag"] == nil
        }
        return expires
            ? result(.ok, "can be read, and old versions expire")
            : result(
                .warning, "keeps versions, so deleted files stay in it",
                "Add a lifecycle rule that expires noncurrent versions after a day.")
    }

    private static func ask(_ bucket: S3Bucket, key: String? = nil, query: String = "") async throws -> OutboundResponse
    {
        try await bucket.client.send(S3Request(method: .GET, key: key, query: query, timeoutSeconds: 5, attempts: 3))
    }
}
