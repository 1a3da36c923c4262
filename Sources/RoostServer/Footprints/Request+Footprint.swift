package import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// What the caller's own partition has said for one request.
struct CallerHome: Sendable {
    let footprint: PartitionSet
    /// This is nil if the partition could not be asked.
    let notify: NotifyLevel?

    init(_ answer: HomeAnswer<AccountRecord?>) {
        footprint = answer.footprint
        notify = answer.value?.quiet.level
    }
}

/// Calls that ask several partitions about their caller.
extension Request {
    /// Any of them may read a page of results, so few partitions are charged as this many.
    private static let leastCharged = 32

    /// The partitions to ask. Charges the call for them.
    func footprint(at node: any NodeService) async throws(Problem) -> [PartitionID] {
        try await footprintAndLevel(at: node).footprint
    }

    /// Also returns the account's notification level, which the same read brings.
    func footprintAndLevel(at node: any NodeService) async throws(Problem)
        -> (footprint: [PartitionID], notify: NotifyLevel?)
    {
        let user = try caller().user
        let found = if let home { home } else { await CallerHome(node.home(of: user)) }
        let partitions = found.footprint.all
        _ = try caller(calls: min(node.callsOfAll, max(Self.leastCharged, partitions.count) / 4))
        return (partitions, found.notify)
    }

    /// Whether the answer lacks something. With `partial=false`, that is a 503.
    package func isIncomplete(_ failure: Rejection?, partialByDefault: Bool = true) throws(Problem) -> Bool {
        let partial = query("partial") ?? String(partialByDefault)
        guard partial == "true" || partial == "false" else { throw .invalid("partial must be true or false") }
        guard let failure else { return false }
        guard failure == .unavailable, partial == "true" else { throw Problem(failure) }
        return true
    }
}

extension Gathered {
    /// Throws if anything is missing.
    package func whole() throws(Problem) -> Value {
        if let failure { throw Problem(failure) }
        return value
    }
}
