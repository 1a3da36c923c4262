internal import NIOCore
internal import NIOHTTP1

/// `Problem` needs only this much of the real `Response`, which would bring in the whole HTTP server.
struct Response {
    var status: HTTPResponseStatus
    var headers: HTTPHeaders = [:]
    var body: ByteBuffer
}

/// `offLoop` asks for the threads of the current request, and the fuzzer makes no requests.
enum RequestThreads {
    static let executor: (any TaskExecutor)? = nil
}
