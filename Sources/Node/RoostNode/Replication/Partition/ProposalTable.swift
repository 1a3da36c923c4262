import DequeModule
import NIOCore
import RoostChat
import RoostModel

/// Identifies a proposal: the node that made it, and its id there.
struct ProposalOrigin: Hashable, Sendable {
    var node: NodeID
    var id: UInt64
}

/// Tracks the proposals that a leader has received and that have no result yet, and those that it has lately refused.
struct ProposalTable: Sendable {
    typealias Gathered = (command: ByteBuffer, limits: CommandLimits?, origin: ProposalOrigin)

    /// The proposals that will be appended to the log together, at the end of this turn of the event loop.
    private var gathered: [Gathered] = []
    /// The proposals that are in the log, but are not applied yet.
    private var appended: Deque<(index: UInt64, term: UInt64, origin: ProposalOrigin)> = []
    /// All proposals without a result: the gathered and appended ones, and those that must wait for a decision before
    /// they are gathered.
    private var inProgress: Set<ProposalOrigin> = []
    var refusals = RecentRefusals()
    /// The proposals that may add members to a conversation. They wait until each new member's account records that
    /// they use this partition.
    var held = HeldProposals()

    /// Whether any proposal is gathered or held.
    var hasGathered: Bool { !gathered.isEmpty || !held.isEmpty }
    var hasAppended: Bool { !appended.isEmpty }
    func contains(_ origin: ProposalOrigin) -> Bool { inProgress.contains(origin) }

    /// Marks a proposal as in progress. Returns false if it is in progress already.
    @discardableResult
    mutating func begin(_ origin: ProposalOrigin) -> Bool { inProgress.insert(origin).inserted }
    mutating func end(_ origin: ProposalOrigin) { inProgress.remove(origin) }

    mutating func gather(_ proposal: Gathered) { gathered.append(proposal) }
    mutating func takeGathered() -> [Gathered] { exchange(&gathered, with: []) }

    mutating func noteAppended(_ origin: ProposalOrigin, index: UInt64, term: UInt64) {
        appended.append((index, term, origin))
    }

    /// Removes and returns the first appended proposal, unless its entry comes after `index`.
    mutating func takeAppended(through index: UInt64) -> (index: UInt64, term: UInt64, origin: ProposalOrigin)? {
        appended.first.map { $0.index <= index } == true ? appended.removeFirst() : nil
    }

    /// Forgets all proposals that are in progress. Returns those that were appended, gathered or held, in that order.
    mutating func removeAll() -> [ProposalOrigin] {
        defer {
            gathered = []
            appended = []
            inProgress = []
            held = HeldProposals()
        }
        return appended.map(\.origin) + gathered.map(\.origin) + held.origins
    }
}
