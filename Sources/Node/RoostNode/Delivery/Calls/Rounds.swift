/// Lets sessions that need the same data share one read, called a *round*. A session that asks while a round is running
/// waits for the next round, because the data that it needs may be newer than the running read.
struct Rounds<Subject: Hashable, Waiters: Sequence> {
    private let nobody: Waiters
    /// The waiters for each subject's next round. A subject has an entry from its first `join` until `begin` finds
    /// nobody waiting.
    private var waiting: [Subject: Waiters] = [:]

    init(nobody: Waiters) { self.nobody = nobody }

    /// Adds a waiter for the subject's next round. Returns true if no round is running or scheduled. The caller must
    /// then schedule `begin` for the end of the event loop's current turn, so that the other sessions that receive the
    /// same event in this turn can still join.
    mutating func join(_ subject: Subject, _ add: (inout Waiters) -> Void) -> Bool {
        let isFirst = waiting[subject] == nil
        let nobody = nobody
        add(&waiting[subject, default: nobody])
        return isFirst
    }

    /// Begins a round, and returns the waiters that it serves, or nil if nobody waits. Call this method again after
    /// each round, until it returns nil.
    mutating func begin(_ subject: Subject) -> Waiters? {
        guard let waiters = waiting.removeValue(forKey: subject), waiters.contains(where: { _ in true }) else {
            return nil
        }
        waiting[subject] = nobody
        return waiters
    }

    mutating func removeAll() { waiting = [:] }
}
