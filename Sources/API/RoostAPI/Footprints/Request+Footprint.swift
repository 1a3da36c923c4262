package import RoostChat
import RoostCore
package import RoostHTTPServer
import RoostModel
import RoostNode

/// What one request has read from the partition that stores the caller's account.
struct CallerHome: Sendable {
    /// The caller's footprint: the partitions in which they are or were a member of a conversation.
    let footprint: PartitionSet
    /// The account's notification level. It is nil if the partition could not be reached.
    let notify: NotifyLevel?

    init(_ result: HomeAnswer<AccountRecord?>) {
        footprint = result.footprint
        notify = result.value?.quiet.level
    }
}

/// Helpers for requests that read the caller's data from several partitions.
extension Request {
    /// The smallest number of partitions that a request is charged for against the rate limit. Even a single partition
    /// may have to read a whole page of results.
    private static let leastCharged = 32

    /// Returns the partitions in the caller's footprint, and charges the caller's rate limit for reading from them.
    func footprint(at node: any NodeService) async throws(Problem) -> [PartitionID] {
        try await footprintAndLevel(at: node).footprint
    }

    /// Returns all partitions, and charges the caller's rate limit for reading from them.
    func allPartitions(at node: any NodeService) throws(Problem) -> [PartitionID] {
        _ = try caller(calls: node.callsOfAll)
        return PartitionSet(count: node.configuration.partitions).all
    }

    /// Does the same as `footprint(at:)`, and also returns the account's notification level, which comes with the same
    /// read.
    func footprintAndLevel(at node: any NodeService) async throws(Problem)
        -> (footprint: [PartitionID], notify: NotifyLevel?)
    {
        let user = try caller().user
        let found = if let home { home } else { await CallerHome(node.home(of: user)) }
        let partitions = found.footprint.all
        _ = try caller(calls: min(node.callsOfAll, max(Self.leastCharged, partitions.count) / 4))
        return (partitions, found.notify)
    }

    /// Returns whether the response is incomplete because a partition was unavailable. If the query has
    /// `partial=false`, the method throws 503 instead.
    package func isIncomplete(_ failure: Rejection?, partialByDefault: Bool = true) throws(Problem) -> Bool {
        let partial = query("partial") ?? String(partialByDefault)
        guard partial == "true" || partial == "false" else { throw .invalid("partial must be true or false") }
        guard let failure else { return false }
        guard failure == .unavailable, partial == "true" else { throw Problem(failure) }
        return true
    }
}

extension Gathered {
    /// Returns the value that was read from several partitions, or throws if any of them failed.
    package func whole() throws(Problem) -> Value {
        if let failure { throw Problem(failure) }
        return value
    }
}
