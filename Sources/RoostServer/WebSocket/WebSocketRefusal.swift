internal import NIOCore
internal import NIOHTTP1
internal import RoostProtocol

/// A session that is refused after its upgrade: an `error` frame says why and when to come back, then a close frame ends it.
/// Both are written with the upgrade's answer, so that it costs no more than a refusal by HTTP.
enum WebSocketRefusal {
    static func reply(_ problem: Problem, _ headers: HTTPHeaders) -> Response {
        var error = JSONText()
        error.object {
            $0.field("op", "error")
            $0.field("code", problem.code)
            $0.field("detail", problem.detail)
            $0.field("retryable", problem.retryAfterSeconds != nil)
            if let seconds = problem.retryAfterSeconds { $0.field("retry_after_ms", seconds * 1_000) }
        }
        var frames = ByteBuffer()
        WebSocketFrames.write(.text, error.bytes, into: &frames)
        WebSocketFrames.writeClose(code: closeCode(problem.status), reason: problem.detail, into: &frames)
        return Response(status: .switchingProtocols, headers: headers, body: frames)
    }

    /// 1013: another node may take the session.
    private static func closeCode(_ status: HTTPResponseStatus) -> UInt16 {
        status == .serviceUnavailable ? 1013 : 4000 + UInt16(clamping: status.code)
    }
}
