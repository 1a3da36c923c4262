internal import Foundation
package import NIOCore
internal import NIOHTTP1
package import RoostAPI
internal import RoostHTTPClient
internal import RoostModel
package import RoostNode
internal import RoostSystem

/// A bucket in an S3-compatible store. It holds backups, or attachments, whose objects are named by their file ids.
package struct S3Bucket: Sendable {
    /// The number of bytes that one request reads while a file is downloaded, unless the download reads ahead.
    static let readSize = 256 << 10
    /// The timeout of one attempt to read. Two attempts fit into the minute that a download has for each part.
    private static let readTimeoutSeconds = 25
    /// The number of a file's blocks that make 5 MiB, which is the smallest part that S3 accepts in a multipart upload.
    private static let blocksPerPart = (5 << 20) / FileDirectory.blockSize

    let client: S3Client
    let name: String
    let prefix: String
    /// The parts of uploads are held in memory, so these gates allow two parts of one user at a time, and eight in all.
    private let userTurns = CallGate(atOnce: 2)
    private let turns = CallGate(atOnce: 8)

    /// - Parameters:
    ///   - environment: the variables that supply the endpoint, the region and the keys if those are empty in
    ///     `settings`.
    ///   - now: returns the current time, in microseconds since 1970.
    package init(
        _ settings: S3Config, environment: [String: String], outbound: any OutboundHTTP = OutboundClient(),
        now: @escaping @Sendable () -> Int64 = { Date().microseconds },
        pause: @escaping S3Client.Pause = { try await Task.sleep(for: $0) }
    ) throws(S3Failure) {
        client = try S3Client(
            settings, environment: AWSEnvironment(environment), outbound: outbound, now: now, pause: pause)
        name = settings.bucket
        prefix = settings.prefix
    }

    /// Returns a range of a file's bytes, or nil if the bucket has no such object.
    func get(_ range: Range<Int>, of file: FileID) async throws -> ByteBuffer? {
        let response = try await client.send(
            S3Request(
                method: .GET, key: "\(prefix)\(file)",
                headers: ["range": "bytes=\(range.lowerBound)-\(range.upperBound - 1)"],
                maxResponseBytes: max(range.count, Self.readSize), timeoutSeconds: Self.readTimeoutSeconds))
        guard response.status != 404 else { return nil }
        guard response.body.readableBytes == range.count else {
            throw S3Failure(.refused, "S3 GET: \(response.body.readableBytes) bytes instead of \(range.count)")
        }
        return response.body
    }

    /// Returns a whole object, or nil if the bucket has no such object.
    package func get(_ key: String, maxBytes: Int) async throws -> ByteBuffer? {
        let response = try await client.send(S3Request(method: .GET, key: prefix + key, maxResponseBytes: maxBytes))
        return response.status == 404 ? nil : response.body
    }

    package func put(_ key: String, _ body: ByteBuffer) async throws {
        try await client.send(S3Request(method: .PUT, key: prefix + key, body: body))
    }

    func delete(_ file: FileID) async throws { try await delete(key: file.description) }

    package func delete(key: String) async throws {
        try await client.send(S3Request(method: .DELETE, key: prefix + key))
    }

    /// Calls `body` with the object keys that begin with `beginning`, up to a thousand at a time.
    package func list(_ beginning: String, _ body: ([String]) async throws -> Void) async throws {
        var continuation = ""
        repeat {
            let query = "\(continuation)list-type=2&prefix=\(PercentEncoding.encode(prefix + beginning))"
            let response = try await client.send(S3Request(method: .GET, query: query, maxResponseBytes: 4 << 20))
            let page = XMLText(response.body)
            guard page["IsTruncated"] != nil else { throw S3Failure(.refused, "S3 GET: the answer is no list of keys") }
            let keys = page.sections("Contents").compactMap { $0["Key"] }.filter { $0.hasPrefix(prefix + beginning) }
            try await body(keys.map { String($0.dropFirst(prefix.count)) })
            let token = page["IsTruncated"] == "true" ? page["NextContinuationToken"] : nil
            continuation = token.map { "continuation-token=\(PercentEncoding.encode($0))&" } ?? ""
        } while !continuation.isEmpty
    }

    func put(_ file: FileID, size: Int, for user: UserID, block: (Int) async throws -> ByteBuffer) async throws {
        let key = "\(prefix)\(file)"
        let count = FileDirectory.blocks(in: size)
        func putPart(from first: Int, query: String) async throws -> String {
            try await userTurns.run(for: user) {
                try await turns.run(for: .everybody) {
                    var body = ByteBuffer()
                    for number in (first..<count).prefix(Self.blocksPerPart) {
                        body.writeImmutableBuffer(try await block(number))
                    }
                    let response = try await client.send(S3Request(method: .PUT, key: key, query: query, body: body))
                    return response.headers.first(name: "etag") ?? ""
                }
            }
        }
        guard count > Self.blocksPerPart else {
            _ = try await putPart(from: 0, query: "")
            return
        }
        let begun = try await client.send(S3Request(method: .POST, key: key, query: "uploads="))
        guard let id = XMLText(begun.body)["UploadId"] else {
            throw S3Failure(.refused, "S3 POST: the answer has no UploadId")
        }
        let upload = "uploadId=" + PercentEncoding.encode(id)
        do {
            var parts = ""
            for (number, first) in zip(1..., stride(from: 0, to: count, by: Self.blocksPerPart)) {
                let tag = try await putPart(from: first, query: "partNumber=\(number)&\(upload)")
                parts += "<Part><PartNumber>\(number)</PartNumber><ETag>\(tag)</ETag></Part>"
            }
            let list = ByteBuffer(string: "<CompleteMultipartUpload>\(parts)</CompleteMultipartUpload>")
            try await client.send(
                S3Request(
                    method: .POST, key: key, query: upload, headers: ["content-type": "application/xml"], body: list))
        } catch let failure as S3Failure where failure.code == "NoSuchUpload" {
            // An earlier attempt whose response was lost may have completed the upload.
            guard try await get(size - 1..<size, of: file) != nil else { throw failure }
        } catch {
            _ = try? await client.send(S3Request(method: .DELETE, key: key, query: upload, attempts: 1))
            throw error
        }
    }
}
