import DequeModule
internal import RoostChat

/// A leader's recent refusals. A late duplicate of a refused call must be refused too, even if the state has changed,
/// because its caller is told that it is not in the log.
struct RecentRefusals: Sendable {
    /// Per partition; the oldest are dropped. Duplicates arrive within seconds, so a few thousand are enough.
    private let limit: Int
    private var results: [ProposalOrigin: CommandResult] = [:]
    private var order: Deque<ProposalOrigin> = []

    init(limit: Int = 4_096) { self.limit = max(1, limit) }

    subscript(origin: ProposalOrigin) -> CommandResult? { results[origin] }

    /// Ignores refusals that ask for a retry.
    mutating func note(_ result: CommandResult, to origin: ProposalOrigin) {
        guard case .rejected(let rejection) = result, rejection != .outOfOrder, rejection != .unavailable,
            results.updateValue(result, forKey: origin) == nil
        else { return }
        order.append(origin)
        if order.count > limit { results[order.removeFirst()] = nil }
    }
}
