/// What a run checks: Roost's guarantees, and the Raft properties beneath them.
package struct Promise: RawRepresentable, Sendable, Hashable, Codable, Comparable {
    package let rawValue: String
    package init(rawValue: String) { self.rawValue = rawValue }

    /// Accepted means synced on a majority, and nothing accepted is ever lost.
    package static let durable = Self(rawValue: "durable")
    /// Every device of every member gets every message it may read.
    package static let atLeastOnce = Self(rawValue: "at-least-once")
    /// Never twice and never out of order within a session.
    package static let sessionOrder = Self(rawValue: "session-order")
    /// Everybody sees a conversation in the same order, and each session's sends keep their order.
    package static let oneOrder = Self(rawValue: "one-order")
    /// A send that is repeated with the same id is one message.
    package static let idempotentSend = Self(rawValue: "idempotent-send")
    /// Answers in bounded time, and acceptance while a majority is well.
    package static let available = Self(rawValue: "available")
    /// At most a window unacknowledged per session.
    package static let boundedMemory = Self(rawValue: "bounded-memory")
    /// One account per name.
    package static let oneAccount = Self(rawValue: "one-account")
    /// Watchers learn a user's state, never twice in a row, and see them offline only after the debounce.
    package static let presence = Self(rawValue: "presence")
    /// Once an edit or a deletion is accepted, nobody gets what was there before.
    package static let erased = Self(rawValue: "erased")
    /// What is unread is counted right, on every device.
    package static let unread = Self(rawValue: "unread")
    /// How far a user has read never goes back.
    package static let readMarks = Self(rawValue: "read-marks")
    /// A user's reactions to a message are those that were accepted last.
    package static let reactions = Self(rawValue: "reactions")
    /// The cluster recovers by itself after the faults.
    package static let selfHealing = Self(rawValue: "self-healing")

    /// One leader per term (Ongaro 2014, figure 3.2, as the next three).
    package static let electionSafety = Self(rawValue: "election-safety")
    package static let logMatching = Self(rawValue: "log-matching")
    package static let leaderCompleteness = Self(rawValue: "leader-completeness")
    package static let stateMachineSafety = Self(rawValue: "state-machine-safety")
    /// Nothing is confirmed before it is synced.
    package static let syncedFirst = Self(rawValue: "synced-first")
    /// Reads of history, membership and accounts see what was done before them, and nothing that is undone.
    package static let linearizable = Self(rawValue: "linearizable")
    /// The state machines' own invariants.
    package static let invariant = Self(rawValue: "invariant")
    /// The process survives the run.
    package static let crash = Self(rawValue: "crash")

    package static func < (a: Promise, b: Promise) -> Bool { a.rawValue < b.rawValue }
}

/// A promise that did not hold, and how.
package struct Breach: Sendable, Hashable, Codable {
    package var promise: Promise
    package var text: String
    package init(_ promise: Promise, _ text: String) {
        self.promise = promise
        self.text = text
    }
}
