import RoostChat
import RoostCore
import RoostModel

/// Proposals that may add members to a conversation, and that wait before they enter the partition's log.
///
/// Each user's account has a *footprint*, the set of partitions in which the user is or was a member. This partition
/// must be *noted* there before the user becomes a member. A conversation has at most one round of such notes under
/// way, and the proposals that arrive meanwhile share the next round.
struct HeldProposals: Sendable {
    struct Held: Sendable {
        var proposal: ProposalTable.Gathered
        /// The users whom the proposal may add, and in whose footprints the partition is not noted yet.
        var newcomers: [UserID]
    }

    /// The most proposals that may wait. Further proposals are refused, and their nodes send them again.
    private static let limit = 4_096

    private var waiting: [ConversationID: [Held]] = [:]
    private var count = 0

    var isEmpty: Bool { count == 0 }
    var isFull: Bool { count >= Self.limit }
    var origins: [ProposalOrigin] { waiting.sorted { $0.key < $1.key }.flatMap { $0.value.map(\.proposal.origin) } }

    /// Returns whether every proposal for the conversation must wait. That is so while the send that creates a direct
    /// conversation waits, because no later send may overtake it. In a group, other proposals do not wait for new
    /// members.
    func blocks(_ conversation: ConversationID) -> Bool { conversation.isDerived && waiting[conversation] != nil }

    /// Holds a proposal. Returns true if it is the first for its conversation, so that the caller must begin a round.
    mutating func add(_ held: Held, in conversation: ConversationID) -> Bool {
        count += 1
        waiting[conversation, default: []].append(held)
        return waiting[conversation]?.count == 1
    }

    func newcomers(in conversation: ConversationID) -> [UserID] { waiting[conversation]?.flatMap(\.newcomers) ?? [] }

    /// Ends a round that tried to note the partition for the users in `asked`, and failed for those in `failed`.
    /// Returns the proposals that wait no longer, in their order: those that may enter the log, and those to refuse.
    mutating func endRound(
        in conversation: ConversationID, of asked: Set<UserID>, failed: Set<UserID>
    ) -> (ready: [ProposalTable.Gathered], refused: [ProposalOrigin]) {
        var ready: [ProposalTable.Gathered] = []
        var refused: [ProposalOrigin] = []
        for var held in waiting.removeValue(forKey: conversation) ?? [] {
            count -= 1
            if held.newcomers.contains(where: failed.contains) || conversation.isDerived && !refused.isEmpty {
                refused.append(held.proposal.origin)
                continue
            }
            held.newcomers.removeAll(where: asked.contains)
            if held.newcomers.isEmpty, !blocks(conversation) {
                ready.append(held.proposal)
            } else {
                _ = add(held, in: conversation)
            }
        }
        return (ready, refused)
    }
}
