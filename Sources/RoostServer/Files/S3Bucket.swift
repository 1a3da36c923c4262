internal import Crypto
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostModel
internal import RoostNode

/// An S3-compatible store for attachments, which are named by their ids, or for backups.
struct S3Bucket: Sendable {
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// Of one request while a file is downloaded.
    static let readSize = 256 << 10
    /// 5 MiB, the smallest part of a multipart upload.
    private static let blocksPerPart = (5 << 20) / FileDirectory.blockSize

    private let settings: ClusterConfig.S3
    private let outbound: any OutboundHTTP
    private let now: @Sendable () -> Int64
    /// Parts are held in memory: two of one user at a time, and eight in all.
    private let userTurns = CallGate(atOnce: 2)
    private let turns = CallGate(atOnce: 8)

    /// - Parameter now: microseconds since 1970.
    init(_ settings: ClusterConfig.S3, outbound: any OutboundHTTP, now: @escaping @Sendable () -> Int64) {
        self.settings = settings
        self.outbound = outbound
        self.now = now
    }

    /// Nil if there is no such object.
    func get(_ range: Range<Int>, of file: FileID) async throws -> ByteBuffer? {
        let response = try await send(
            .GET, file, headers: ["range": "bytes=\(range.lowerBound)-\(range.upperBound - 1)"])
        guard response.status != 404 else { return nil }
        guard response.body.readableBytes == range.count else {
            throw Failure(description: "S3 GET: \(response.body.readableBytes) bytes instead of \(range.count)")
        }
        return response.body
    }

    /// A whole object. Nil if there is none.
    func get(_ key: String, maxBytes: Int) async throws -> ByteBuffer? {
        let response = try await send(.GET, key, maxBytes: maxBytes)
        return response.status == 404 ? nil : response.body
    }

    func put(_ key: String, _ body: ByteBuffer) async throws { try await send(.PUT, key, body: body) }

    func delete(_ file: FileID) async throws { try await send(.DELETE, file) }

    func put(_ file: FileID, size: Int, for user: UserID, block: (Int) async throws -> ByteBuffer) async throws {
        let count = FileDirectory.blocks(in: size)
        func putPart(from first: Int, query: String) async throws -> String {
            try await userTurns.run(for: user) {
                try await turns.run(for: .everybody) {
                    var body = ByteBuffer()
                    for number in (first..<count).prefix(Self.blocksPerPart) {
                        body.writeImmutableBuffer(try await block(number))
                    }
                    return try await send(.PUT, file, query, body: body).headers.first(name: "etag") ?? ""
                }
            }
        }
        guard count > Self.blocksPerPart else {
            _ = try await putPart(from: 0, query: "")
            return
        }
        guard let id = Self.element("UploadId", in: try await send(.POST, file, "uploads=").body) else {
            throw Failure(description: "S3 POST: the answer has no UploadId")
        }
        let upload = "uploadId=" + PercentEncoding.encode(id)
        do {
            var parts = ""
            for (number, first) in zip(1..., stride(from: 0, to: count, by: Self.blocksPerPart)) {
                let tag = try await putPart(from: first, query: "partNumber=\(number)&\(upload)")
                parts += "<Part><PartNumber>\(number)</PartNumber><ETag>\(tag)</ETag></Part>"
            }
            let list = ByteBuffer(string: "<CompleteMultipartUpload>\(parts)</CompleteMultipartUpload>")
            // This call can fail after it has answered 200.
            let answer = try await send(.POST, file, upload, headers: ["content-type": "application/xml"], body: list)
            if let code = Self.element("Code", in: answer.body) { throw Failure(description: "S3 POST: \(code)") }
        } catch {
            _ = try? await send(.DELETE, file, upload)
            throw error
        }
    }

    /// - Parameter query: in canonical form: encoded, and sorted by name.
    @discardableResult
    private func send(
        _ method: HTTPMethod, _ key: some CustomStringConvertible, _ query: String = "", headers: HTTPHeaders = [:],
        body: ByteBuffer? = nil, maxBytes: Int = readSize
    ) async throws -> OutboundResponse {
        let path = "/\(settings.bucket)/\(settings.prefix)\(key)"
        let request = OutboundRequest(
            method, settings.endpoint + path + (query.isEmpty ? "" : "?" + query),
            headers: signed(method, path, query, headers, body), body: body, timeoutMilliseconds: 60_000,
            maxResponseBytes: maxBytes, allowPrivate: true)
        let response: OutboundResponse
        do { response = try await outbound.send(request) } catch {
            try Task.checkCancellation()
            throw Failure(description: "S3 \(method.rawValue): \(error)")
        }
        if response.isSuccess { return response }
        let code = Self.element("Code", in: response.body) ?? ""
        if response.status == 404, code != "NoSuchBucket", method == .GET || method == .DELETE { return response }
        throw Failure(description: "S3 \(method.rawValue): \(response.status) \(code)")
    }

    /// The headers with an AWS Signature Version 4, which covers the body too.
    func signed(
        _ method: HTTPMethod, _ path: String, _ query: String, _ given: HTTPHeaders, _ body: ByteBuffer?
    ) -> HTTPHeaders {
        let time = Date(timeIntervalSince1970: Double(now() / 1_000_000))
            .formatted(Date.ISO8601FormatStyle(dateSeparator: .omitted, timeSeparator: .omitted))
        let payload = hex((body ?? ByteBuffer()).withUnsafeReadableBytes { SHA256.hash(data: $0) })
        var headers = given
        headers.add(name: "host", value: String(settings.endpoint.split(separator: "/").last ?? ""))
        headers.add(name: "x-amz-content-sha256", value: payload)
        headers.add(name: "x-amz-date", value: time)

        let fields = headers.sorted { $0.name < $1.name }
        let names = fields.map(\.name).joined(separator: ";")
        let lines = fields.map { "\($0.name):\($0.value)\n" }.joined()
        let request = [method.rawValue, path, query, lines, names, payload].joined(separator: "\n")
        let scope = [String(time.prefix(8)), settings.region, "s3", "aws4_request"]
        let credential = scope.joined(separator: "/")
        let text = "AWS4-HMAC-SHA256\n\(time)\n\(credential)\n\(hex(SHA256.hash(data: Data(request.utf8))))"
        let signature = (scope + [text]).reduce(Data("AWS4\(settings.secretKey)".utf8)) { key, part in
            Data(HMAC<SHA256>.authenticationCode(for: Data(part.utf8), using: SymmetricKey(data: key)))
        }
        headers.add(
            name: "authorization",
            value: "AWS4-HMAC-SHA256 Credential=\(settings.accessKey)/\(credential), SignedHeaders=\(names), "
                + "Signature=\(hex(signature))")
        return headers
    }

    private static func element(_ name: String, in body: ByteBuffer) -> String? {
        let text = String(buffer: body)
        return text.firstRange(of: "<\(name)>").map { String(text[$0.upperBound...].prefix { $0 != "<" }) }
    }
}

func hex(_ bytes: some Sequence<UInt8>) -> String {
    bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
}
