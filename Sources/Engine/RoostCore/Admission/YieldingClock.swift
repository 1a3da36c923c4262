/// A clock that runs slowly while its timer is overdue, which is a sign that the event loop is busy. Work that is paced
/// by this clock therefore gives way to the loop's other work, and does not catch up in a burst afterwards. Times are
/// in nanoseconds.
struct YieldingClock: Sendable {
    /// `speed` is averaged over about this much time.
    private static let memory = 250_000_000.0

    /// The clock's speed while the timer is overdue, as a fraction of real time, up to 1.
    private let lateSpeed: Double
    private var lost: UInt64 = 0
    private var timer: (setAt: UInt64, due: UInt64)?
    private var rangAt: UInt64 = 0
    /// The clock's recent average speed, as a fraction of real time.
    private(set) var speed = 1.0

    init(lateSpeed: Double) { self.lateSpeed = lateSpeed }

    var hasTimer: Bool { timer != nil }

    func time(at now: UInt64) -> UInt64 { now - lost - loss(at: now) }

    mutating func setTimer(after delay: UInt64, now: UInt64) {
        note(speed: 1, for: now - rangAt)
        timer = (now, now + delay)
    }

    mutating func timerRang(now: UInt64) {
        let loss = loss(at: now)
        let elapsed = max(1, now - (timer?.setAt ?? now))
        note(speed: 1 - Double(loss) / Double(elapsed), for: elapsed)
        lost += loss
        timer = nil
        rangAt = now
    }

    private func loss(at now: UInt64) -> UInt64 { UInt64(Double(now - min(now, timer?.due ?? now)) * (1 - lateSpeed)) }

    private mutating func note(speed recent: Double, for time: UInt64) {
        speed += (recent - speed) * min(1, Double(time) / Self.memory)
    }
}
