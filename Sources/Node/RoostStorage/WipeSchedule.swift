internal import RoostChat

/// Decides when the database's writer *wipes* the write-ahead log, which erases the deleted data in its old frames
/// (docs/internals/decisions/0032-erasing.md).
///
/// A wipe begins one period after a commit, by restarting the log. For another period, new commits overwrite the old
/// frames at no extra cost. Only the frames that are left then are overwritten with zeros. So what a commit has deleted
/// is gone after two periods. Times are monotonic, in nanoseconds.
///
/// Writing zeros at once would double the bytes, and truncating the log would lose its padding (see `WriteAheadLog`).
struct WipeSchedule: Sendable {
    private let period: UInt64
    private let pause: UInt64
    /// When the next step is due, or nil while there is nothing to wipe.
    private(set) var dueAt: UInt64?
    /// Whether anything has been committed since the last wipe began.
    private var hasNewCommits: Bool = false
    /// Whether a wipe has begun and is not finished.
    private var hasBegun: Bool = false

    init(options: ThreadedStorage.Options) {
        period = UInt64(options.wipeMilliseconds) * 1_000_000
        pause = UInt64(options.retryMilliseconds) * 1_000_000
    }

    mutating func committed(now: UInt64) {
        hasNewCommits = true
        dueAt = dueAt ?? now + period
    }

    /// Takes the next step if it is due. After an error, the step is repeated one period later.
    mutating func step(in store: any NodeStore, now: () -> UInt64) {
        guard let due = dueAt, due <= now() else { return }
        do throws(StoreError) {
            if hasBegun { hasBegun = try store.wipe() }
            if hasBegun {
                dueAt = now() + pause
            } else if !hasNewCommits {
                dueAt = nil
            } else {
                hasBegun = try store.beginWipe()
                hasNewCommits = !hasBegun
                dueAt = now() + (hasBegun ? period : pause)
            }
        } catch {
            dueAt = now() + period
        }
    }
}
