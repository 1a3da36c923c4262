/// Holds a session's notices for their reader. When it is full, the oldest notice is dropped, and the reader gets
/// `SessionNotice.noticesDropped` after the gap.
struct NoticeQueue: Sendable {
    /// The most notices that are kept for a slow reader. The oldest are dropped, and `noticesDropped` says so.
    static let capacity: Int = 64

    let stream: AsyncStream<SessionNotice>
    private let sink: AsyncStream<SessionNotice>.Continuation
    /// How many notices were added since the last `noticesDropped`. While the queue is full and this is below
    /// `capacity`, that warning is still in the queue.
    private var addedSinceWarning: Int = Self.capacity

    init() {
        (stream, sink) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(Self.capacity))
    }

    mutating func add(_ notice: SessionNotice) {
        addedSinceWarning += 1
        guard case .dropped = sink.yield(notice), addedSinceWarning >= Self.capacity else { return }
        sink.yield(.noticesDropped)
        addedSinceWarning = 0
    }

    func finish() { sink.finish() }
}
