internal import NIOCore
internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostProtocol

/// A session that is refused after its upgrade: an `error` frame says why and when to come back, then a close frame ends it.
/// Both are written with the upgrade's answer, so that it costs no more than a refusal by HTTP.
enum WebSocketRefusal {
    static func reply(_ problem: Problem, _ headers: HTTPHeaders) -> Response {
        let wait = problem.retryAfterSeconds.map { UInt32(clamping: $0 * 1_000) }
        var error = ServerError(
            codeText: problem.code, detail: problem.detail,
            retryable: wait != nil || problem.status == .serviceUnavailable, retryAfterMilliseconds: wait)
        error.reason = problem.reason
        var frames = ByteBuffer()
        WebSocketFrames.write(.text, error.text, into: &frames)
        WebSocketFrames.writeClose(code: closeCode(problem.status), reason: problem.detail, into: &frames)
        return Response(status: .switchingProtocols, headers: headers, body: frames)
    }

    /// 1013: another node may take the session.
    private static func closeCode(_ status: HTTPResponseStatus) -> UInt16 {
        status == .serviceUnavailable ? 1013 : 4000 + UInt16(clamping: status.code)
    }
}
