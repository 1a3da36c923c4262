internal import Crypto
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostNode
internal import RoostSystem

/// A request to an S3 bucket, before it is signed.
struct S3Request {
    var method: HTTPMethod
    /// The object's key including the configured prefix, or nil for a request about the bucket itself.
    var key: String?
    /// The query string in the canonical form that the signature needs: percent-encoded, and sorted by name.
    var query = ""
    var headers: HTTPHeaders = [:]
    var body: ByteBuffer?
    var maxResponseBytes = 256 << 10
    /// The timeout of one attempt. No further attempt is begun once twice this time has passed.
    var timeoutSeconds = 60
    /// The most attempts at one request. After that, the client gets 503, or its download breaks off.
    var attempts = 7
}

/// Signs requests to S3, sends them, and retries them. S3 fails now and then, and expects callers to try again.
package struct S3Client: Sendable {
    package typealias Pause = @Sendable (Duration) async throws -> Void

    /// The pause before the first retry. It doubles with each attempt, to about six seconds in all.
    private static let firstPause = Duration.milliseconds(100)

    let address: S3Address
    private let keys: AWSKeyCache
    private let outbound: any OutboundHTTP
    private let now: @Sendable () -> Int64
    private let pause: Pause

    /// - Parameter now: returns the current time, in microseconds since 1970.
    init(
        _ settings: S3Config, environment: AWSEnvironment, outbound: any OutboundHTTP,
        now: @escaping @Sendable () -> Int64, pause: @escaping Pause
    ) throws(S3Failure) {
        let address = try S3Address(settings, environment)
        keys = AWSKeyCache(
            source: try AWSKeySource(settings, environment, region: address.region), outbound: outbound, now: now)
        self.address = address
        self.outbound = outbound
        self.now = now
        self.pause = pause
    }

    /// Sends a request, and returns a successful response, or the 404 of a GET or DELETE for something that the bucket
    /// does not have. It throws in all other cases.
    @discardableResult
    func send(_ request: S3Request) async throws -> OutboundResponse {
        let end = now() + Int64(2 * request.timeoutSeconds) * 1_000_000
        var attempts = 1
        while true {
            do {
                return try await sendWithCurrentKeys(request)
            } catch let failure as S3Failure where failure.kind == .temporary {
                guard attempts < request.attempts, now() < end else { throw failure }
                let wait = Self.firstPause * (Double(1 << (attempts - 1)) * Double.random(in: 0.5...1.5))
                // If the pause is cancelled, S3's failure is thrown, so that a caller that has run out of time can
                // still log why.
                do { try await pause(wait) } catch { throw failure }
                attempts += 1
            }
        }
    }

    private func sendWithCurrentKeys(_ request: S3Request) async throws -> OutboundResponse {
        let used = try await keys.keys()
        do {
            return try await send(request, signedWith: used)
        } catch let failure as S3Failure where failure.kind == .staleKeys {
            let renewed = try await keys.keys(replacing: used)
            guard renewed != used else { throw failure }
            return try await send(request, signedWith: renewed)
        }
    }

    private func send(_ request: S3Request, signedWith keys: AWSKeys) async throws -> OutboundResponse {
        let method = request.method
        let query = request.query.isEmpty ? "" : "?" + request.query
        let action = "S3 \(method.rawValue) at \(address.host)"
        let outgoing = OutboundRequest(
            method: method, url: "\(address.scheme)://\(address.host)\(path(of: request))\(query)",
            headers: signed(request, with: keys), body: request.body,
            timeoutMilliseconds: request.timeoutSeconds * 1_000, maxResponseBytes: request.maxResponseBytes,
            allowPrivate: true)
        let response: OutboundResponse
        do { response = try await outbound.send(outgoing) } catch {
            try Task.checkCancellation()
            throw S3Failure(action, error: error)
        }
        // A web server that was configured as the endpoint by mistake may respond with 200 to anything.
        if response.isSuccess, method == .PUT, !response.headers.contains(name: "etag") {
            throw S3Failure(.refused, "\(action): the answer has no ETag, so this is not the address of an S3 API")
        }
        // The request that completes a multipart upload can have the status 200 and still report an error in its body.
        if response.isSuccess, method != .POST || XMLText(response.body)["Code"] == nil { return response }
        let failure = S3Failure(action, answer: response, region: address.region)
        if response.status == 404, failure.code != "NoSuchBucket", method == .GET || method == .DELETE {
            return response
        }
        throw failure
    }

    private func path(of request: S3Request) -> String {
        request.key.map { "\(address.path)/\($0)" } ?? (address.path.isEmpty ? "/" : address.path)
    }

    /// Returns the request's headers with an AWS Signature Version 4, which covers the body too.
    private func signed(_ request: S3Request, with keys: AWSKeys) -> HTTPHeaders {
        let time = Date(timeIntervalSince1970: Double(now() / 1_000_000))
            .formatted(Date.ISO8601FormatStyle(dateSeparator: .omitted, timeSeparator: .omitted))
        let body = request.body ?? ByteBuffer()
        let payload = hex(body.withUnsafeReadableBytes { SHA256.hash(data: $0) })
        var headers = request.headers
        headers.add(name: "host", value: address.host)
        headers.add(name: "x-amz-content-sha256", value: payload)
        headers.add(name: "x-amz-date", value: time)
        if let token = keys.token { headers.add(name: "x-amz-security-token", value: token) }
        if request.method == .PUT {
            // A bucket with Object Lock accepts no object without a checksum, and MD5 is the checksum that all
            // providers support.
            let digest = body.withUnsafeReadableBytes { Insecure.MD5.hash(data: $0) }
            headers.add(name: "content-md5", value: Data(digest).base64EncodedString())
        }

        let fields = headers.sorted { $0.name < $1.name }
        let names = fields.map(\.name).joined(separator: ";")
        let lines = fields.map { "\($0.name):\($0.value)\n" }.joined()
        let canonical = [request.method.rawValue, path(of: request), request.query, lines, names, payload]
        let hash = hex(SHA256.hash(data: Data(canonical.joined(separator: "\n").utf8)))
        let scope = [String(time.prefix(8)), address.region, "s3", "aws4_request"]
        let credential = scope.joined(separator: "/")
        let text = "AWS4-HMAC-SHA256\n\(time)\n\(credential)\n\(hash)"
        let signature = (scope + [text]).reduce(Data("AWS4\(keys.secret)".utf8)) { key, part in
            Data(HMAC<SHA256>.authenticationCode(for: Data(part.utf8), using: SymmetricKey(data: key)))
        }
        headers.add(
            name: "authorization",
            value: "AWS4-HMAC-SHA256 Credential=\(keys.id)/\(credential), SignedHeaders=\(names), "
                + "Signature=\(hex(signature))")
        return headers
    }
}
