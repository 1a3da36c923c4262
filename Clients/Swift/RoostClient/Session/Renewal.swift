/// Schedules the retries of getting a new token while the current token is about to expire. Times are in milliseconds.
struct Renewal: Sendable {
    private let end: UInt64
    private(set) var due: UInt64?

    init(end: UInt64 = 0) { self.end = end }

    /// Schedules another attempt, because there was no new token or the node did not accept it.
    mutating func failed(now: UInt64) {
        let again = now + min(5_000, max(250, (max(end, now) - now) / 4))
        due = again < end ? again : nil
    }

    /// Returns whether an attempt is due now, and if so clears `due`.
    mutating func take(now: UInt64) -> Bool {
        guard let time = due, now >= time else { return false }
        due = nil
        return true
    }
}
