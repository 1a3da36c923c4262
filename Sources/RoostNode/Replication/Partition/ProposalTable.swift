import DequeModule
import NIOCore
import RoostChat
import RoostModel

/// Identifies a proposal: the node that made it, and its id there.
struct ProposalOrigin: Hashable, Sendable {
    var node: NodeID
    var id: UInt64
}

/// The proposals that a leader has taken and not answered yet, and those that it has lately refused.
struct ProposalTable: Sendable {
    typealias Gathered = (command: ByteBuffer, limits: CommandLimits?, origin: ProposalOrigin)

    /// In this turn.
    private var gathered: [Gathered] = []
    /// In the log, and not applied yet.
    private var appended: Deque<(index: UInt64, term: UInt64, origin: ProposalOrigin)> = []
    /// These, and those that wait for a decision before they are gathered.
    private var inProgress: Set<ProposalOrigin> = []
    var refusals = RecentRefusals()
    var held = HeldProposals()

    /// Those that are held count too.
    var hasGathered: Bool { !gathered.isEmpty || !held.isEmpty }
    var hasAppended: Bool { !appended.isEmpty }
    func contains(_ origin: ProposalOrigin) -> Bool { inProgress.contains(origin) }

    /// False if it is in progress already.
    @discardableResult
    mutating func begin(_ origin: ProposalOrigin) -> Bool { inProgress.insert(origin).inserted }
    mutating func end(_ origin: ProposalOrigin) { inProgress.remove(origin) }

    mutating func gather(_ proposal: Gathered) { gathered.append(proposal) }
    mutating func takeGathered() -> [Gathered] { exchange(&gathered, with: []) }

    mutating func noteAppended(_ origin: ProposalOrigin, index: UInt64, term: UInt64) {
        appended.append((index, term, origin))
    }

    /// The first in the log, unless it is above `index`.
    mutating func takeAppended(through index: UInt64) -> (index: UInt64, term: UInt64, origin: ProposalOrigin)? {
        appended.first.map { $0.index <= index } == true ? appended.removeFirst() : nil
    }

    /// Ends all that are in progress. Returns those that were appended, gathered or held, in their order.
    mutating func removeAll() -> [ProposalOrigin] {
        defer { (gathered, appended, inProgress, held) = ([], [], [], HeldProposals()) }
        return appended.map(\.origin) + gathered.map(\.origin) + held.origins
    }
}
