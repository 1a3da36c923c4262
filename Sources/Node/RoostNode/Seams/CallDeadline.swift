/// One deadline for all calls that a task makes to its node.
package enum CallDeadline {
    /// In nanoseconds on the node's clock. If nil, each call has `proposal_timeout_ms`.
    @TaskLocal package static var current: UInt64?
}

/// What a call does while its partition has no leader.
package enum Patience: Sendable {
    case waits
    /// It waits for an election, but fails once the partition has been silent for longer than that takes.
    case skipsLeaderless
}

extension NodeService {
    /// Limits the total time of the calls in `body`. An earlier deadline stays in force.
    package func within<Answer>(milliseconds: Int, _ body: () async throws -> Answer) async rethrows -> Answer {
        let deadline = now() + UInt64(max(0, milliseconds)) * 1_000_000
        return try await CallDeadline.$current.withValue(min(deadline, CallDeadline.current ?? .max), operation: body)
    }
}
