internal import NIOCore

/// Collects a request body for a waiting reader.
struct IncomingBody {
    private var bytes = ByteBuffer()
    private(set) var isWhole = false
    /// It is read in parts.
    private(set) var isStreamed = false
    private var failure: Problem?
    private var reader: (wanted: HTTPBody.Wanted, promise: EventLoopPromise<ByteBuffer>)?

    /// Somebody waits for what is not there yet.
    var isAwaited: Bool { reader != nil }

    mutating func receive(_ part: ByteBuffer) {
        guard failure == nil else { return }
        bytes.writeImmutableBuffer(part)
        settle()
    }

    mutating func end() {
        isWhole = failure == nil
        settle()
    }

    /// Fails the current read and any later one.
    mutating func fail(_ problem: Problem) {
        guard !isWhole else { return }
        failure = failure ?? problem
        bytes = ByteBuffer()
        settle()
    }

    mutating func read(_ wanted: HTTPBody.Wanted, _ promise: EventLoopPromise<ByteBuffer>) {
        reader = (wanted, promise)
        if case .part = wanted { isStreamed = true }
        settle()
    }

    mutating func take() -> ByteBuffer {
        defer { bytes = ByteBuffer() }
        return bytes
    }

    private mutating func settle() {
        guard let (wanted, promise) = reader else { return }
        if failure == nil, case .whole(let limit) = wanted, bytes.readableBytes > limit {
            failure = .tooLarge
            bytes = ByteBuffer()
        }
        if let failure {
            reader = nil
            promise.fail(failure)
        } else if case .part(let count) = wanted, let part = bytes.readSlice(length: count) {
            reader = nil
            bytes = ByteBuffer(buffer: bytes)
            promise.succeed(part)
        } else if isWhole {
            reader = nil
            promise.succeed(take())
        }
    }
}
