/// What users do with messages beside sending them.
struct BenchHabits: Equatable, Sendable {
    /// Receivers react to one in this many messages; 0 for none.
    var reacts: UInt64 = 0
    /// Receivers move their read mark after one message in so many. 0: never.
    var reads: UInt64 = 0
    /// Senders edit one in this many messages, and edit again or delete some of those. Receivers then change their
    /// reactions too. 0 for none.
    var edits: UInt64 = 0

    static let reading = BenchHabits(reads: 1)
    static let reacting = BenchHabits(reacts: 1, reads: 1)
    static let lively = BenchHabits(reacts: 5, reads: 3, edits: 7)

    var isNone: Bool { self == BenchHabits() }
}
