internal import CZip
internal import NIOCore
internal import NIOHTTP1
package import RoostProtocol

extension Response {
    /// A smaller body takes only a few packets anyway.
    private static let minCompressedBytes: Int = 4_096

    /// Marks a response that contains a credential. It is never compressed, because its length would then tell whether
    /// somebody's text beside the credential has guessed a part of it.
    package func withCredential() -> Response {
        var response = self
        response.holdsCredential = true
        return response
    }

    /// A JSON object that holds a new secret.
    package static func secret(_ fields: (inout JSONText) -> Void) -> Response { object(fields).withCredential() }

    /// Compresses large JSON off the event loop. Credentials are issued by other methods than GET, so those are left alone.
    func compressed(for request: HTTPRequestHead) async -> Response {
        guard body.readableBytes >= Self.minCompressedBytes, request.method == .GET, request.acceptsGzip,
            !holdsCredential, rest == nil, headers.first(name: "content-type") == "application/json",
            !headers.contains(name: "content-encoding")
        else { return self }
        var response = self
        response.body = await offLoop { Self.gzipped(body) }
        guard response.body.readableBytes > 0 else { return self }
        response.headers.add(name: "content-encoding", value: "gzip")
        response.headers.add(name: "vary", value: "accept-encoding")
        return response
    }

    /// The result is empty if it would be no smaller.
    private static func gzipped(_ plain: ByteBuffer) -> ByteBuffer {
        var packed = ByteBuffer()
        packed.writeWithUnsafeMutableBytes(minimumWritableBytes: plain.readableBytes) { room in
            plain.withUnsafeReadableBytes { web_gzip_quickly($0.baseAddress, $0.count, room.baseAddress, $0.count) }
        }
        return packed
    }
}

extension HTTPRequestHead {
    /// A weight of 0 means that a coding is not accepted (RFC 9110, section 12.4.2).
    var acceptsGzip: Bool {
        headers[canonicalForm: "accept-encoding"].contains { coding in
            let parts = coding.lowercased().split { $0 == ";" || $0 == " " || $0 == "=" }
            return parts.first == "gzip" && parts.last.flatMap { Double($0) } != 0
        }
    }
}
