/// A timer that rings once, at the earliest of the times it was set to.
struct Alarm: Sendable {
    private var timer: (any ScheduledTimer)?
    private var due: UInt64?

    var isSet: Bool { due != nil }
    func rings(by time: UInt64) -> Bool { due.map { $0 <= time } ?? false }

    /// `time` is on the node's clock. `ring` must call `hasRung` first.
    mutating func set(_ time: UInt64, _ clock: any NodeClock, _ ring: @escaping @Sendable () -> Void) {
        if rings(by: time) { return }
        timer?.cancel()
        due = time
        let now = clock.now()
        timer = clock.schedule(after: time > now ? time - now : 0, ring)
    }

    mutating func hasRung() { due = nil }

    mutating func cancel() {
        timer?.cancel()
        timer = nil
        due = nil
    }
}
