/// What a run checks: Roost's guarantees, and the Raft properties beneath them.
package enum Promise: String, Sendable, Codable, CaseIterable, Comparable {
    /// Accepted means synced on a majority, and nothing accepted is ever lost.
    case durable
    /// Every device of every member gets every message it may read.
    case atLeastOnce = "at-least-once"
    /// Never twice and never out of order within a session.
    case sessionOrder = "session-order"
    /// Everybody sees a conversation in the same order, and each session's sends keep their order.
    case oneOrder = "one-order"
    /// A send that is repeated with the same id is one message.
    case idempotentSend = "idempotent-send"
    /// Answers in bounded time, and acceptance while a majority is well.
    case available
    /// At most a window unacknowledged per session.
    case boundedMemory = "bounded-memory"
    /// One account per name.
    case oneAccount = "one-account"
    /// A webhook gets every accepted message, in order, and under the same id if it comes again.
    case webhooks
    /// Watchers learn a user's state, never twice in a row, and see them offline only after the debounce.
    case presence
    /// Once an edit or a deletion is accepted, nobody gets what was there before.
    case erased
    /// What is unread is counted right, on every device.
    case unread
    /// How far a user has read never goes back.
    case readMarks = "read-marks"
    /// A user's reactions to a message are those that were accepted last.
    case reactions
    /// The cluster recovers by itself after the faults.
    case selfHealing = "self-healing"

    /// One leader per term (Ongaro 2014, figure 3.2, as the next three).
    case electionSafety = "election-safety"
    case logMatching = "log-matching"
    case leaderCompleteness = "leader-completeness"
    case stateMachineSafety = "state-machine-safety"
    /// Nothing is confirmed before it is synced.
    case syncedFirst = "synced-first"
    /// Reads of history, membership and accounts see what was done before them, and nothing that is undone.
    case linearizable
    /// The state machines' own invariants.
    case invariant
    /// The process survives the run.
    case crash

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
