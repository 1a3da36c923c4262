internal import CZip
internal import NIOCore
internal import NIOHTTP1
package import RoostHTTPServer
package import RoostProtocol

extension Response {
    /// The smallest body that is compressed. A smaller one takes only a few packets anyway.
    private static let minCompressedBytes: Int = 4_096

    /// Marks a response as containing a credential, so that it is never compressed. An attacker who can put text into
    /// the response could otherwise tell from the compressed length whether that text matches a part of the credential.
    package func withCredential() -> Response {
        var response = self
        response.holdsCredential = true
        return response
    }

    /// Returns a response with a JSON object that contains a new secret, and is therefore never compressed.
    package static func secret(_ fields: (inout JSONText) -> Void) -> Response { object(fields).withCredential() }

    /// Compresses a large JSON response, off the event loop. Only responses to GET are compressed, because the other
    /// methods may issue credentials.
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

    /// Returns the body compressed with gzip, or an empty buffer if that would not be smaller.
    private static func gzipped(_ plain: ByteBuffer) -> ByteBuffer {
        var packed = ByteBuffer()
        packed.writeWithUnsafeMutableBytes(minimumWritableBytes: plain.readableBytes) { room in
            plain.withUnsafeReadableBytes { web_gzip_quickly($0.baseAddress, $0.count, room.baseAddress, $0.count) }
        }
        return packed
    }
}

extension HTTPRequestHead {
    /// Whether the client accepts gzip. A weight of 0 means that it does not (RFC 9110, section 12.4.2).
    var acceptsGzip: Bool {
        headers[canonicalForm: "accept-encoding"].contains { coding in
            let parts = coding.lowercased().split { $0 == ";" || $0 == " " || $0 == "=" }
            return parts.first == "gzip" && parts.last.flatMap { Double($0) } != 0
        }
    }
}
