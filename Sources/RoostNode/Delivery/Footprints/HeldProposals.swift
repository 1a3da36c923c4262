import RoostChat
import RoostCore
import RoostModel

/// Proposals that wait until their partition is noted in the footprints of those whom they may make members. Each
/// conversation has one round of notes under way, and what comes meanwhile shares the next.
struct HeldProposals: Sendable {
    struct Held: Sendable {
        var proposal: ProposalTable.Gathered
        /// Those who are not noted yet.
        var newcomers: [UserID]
    }

    /// Further ones are turned back, and their nodes send them again.
    private static let limit = 4_096

    private var waiting: [ConversationID: [Held]] = [:]
    private var count = 0

    var isEmpty: Bool { count == 0 }
    var isFull: Bool { count >= Self.limit }
    var origins: [ProposalOrigin] { waiting.sorted { $0.key < $1.key }.flatMap { $0.value.map(\.proposal.origin) } }

    /// The send that opens a direct conversation must not be overtaken. In a group, nothing waits for newcomers.
    func blocks(_ conversation: ConversationID) -> Bool { conversation.isDerived && waiting[conversation] != nil }

    /// Returns true if a round is to begin.
    mutating func add(_ held: Held, in conversation: ConversationID) -> Bool {
        count += 1
        waiting[conversation, default: []].append(held)
        return waiting[conversation]?.count == 1
    }

    func newcomers(in conversation: ConversationID) -> [UserID] { waiting[conversation]?.flatMap(\.newcomers) ?? [] }

    /// A round has ended, in which `failed` could not be noted. Returns the proposals that wait no longer, in order.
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
