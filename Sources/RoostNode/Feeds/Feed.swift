import RoostStorage

/// A reader of every partition's log that misses nothing. It runs at the partition's leader and keeps its cursor in the
/// log, so the next leader continues there. It gets events at least once, in order, one batch at a time.
struct Feed: Sendable {
    /// Names its cursor.
    var name: String
    /// Log entries in one batch.
    var batch = 100
    /// Events are handed over once they are this old, in microseconds.
    var delay: Int64 = 0
    /// Retention spares what the feed has not read until it is this old, in microseconds.
    var hold: Int64 = 0
    /// Calls `done` once, on the core executor.
    var deliver: @Sendable (isolated Partition, [LogEvent], _ done: @escaping @Sendable (FeedOutcome) -> Void) -> Void

    static func all(for context: NodeContext) -> [Feed] {
        context.configuration.hooks.filter(\.followsLog).map { Feed($0) }
    }
}

enum FeedOutcome: Sendable, Equatable {
    case delivered
    /// The same entries are tried again, not before `retryAfter` nanoseconds.
    case failed(String, retryAfter: UInt64? = nil)
    /// Fewer entries are tried.
    case tooLarge
    /// The feed pauses in all partitions until an operator resumes it.
    case gone
}
