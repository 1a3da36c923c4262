/// Lets the sessions that need the same read share it. Those that ask during a round wait for the next, because what they
/// need may be newer than the read.
struct Rounds<Subject: Hashable, Waiters: Sequence> {
    private let nobody: Waiters
    /// A subject has an entry from its first request until a round finds nobody waiting.
    private var waiting: [Subject: Waiters] = [:]

    init(nobody: Waiters) { self.nobody = nobody }

    /// Returns true if no round is under way or due. The caller then schedules `begin` for the end of the turn, because the
    /// other receivers of the same event come in this turn too.
    mutating func join(_ subject: Subject, _ add: (inout Waiters) -> Void) -> Bool {
        let isFirst = waiting[subject] == nil
        let nobody = nobody
        add(&waiting[subject, default: nobody])
        return isFirst
    }

    /// Returns those whom the round serves, or nil if nobody waits. After each round, it must be called again.
    mutating func begin(_ subject: Subject) -> Waiters? {
        guard let waiters = waiting.removeValue(forKey: subject), waiters.contains(where: { _ in true }) else {
            return nil
        }
        waiting[subject] = nobody
        return waiters
    }

    mutating func removeAll() { waiting = [:] }
}
