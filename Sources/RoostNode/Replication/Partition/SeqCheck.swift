internal import RoostChat
import RoostModel

/// Checks that each event of a conversation gets the seq after the one before.
///
/// It remembers seqs by itself, so it also notices a conversation that left the cache and came back different. Its memory
/// is a small table in which conversations replace each other, and the first event of one that is not there goes unchecked.
struct SeqCheck {
    private static let slots: Int = 256

    private var last: [(conversation: ConversationID, seq: UInt64)?] = Array(repeating: nil, count: slots)

    /// Describes the first event that is out of line. Nil if there is none.
    mutating func breach(in changes: [StateChange]) -> String? {
        for case .message(let row) in changes {
            let id: UUID128 = row.conversation.uuid
            let slot = Int((id.high ^ id.low) % UInt64(Self.slots))
            if let known = last[slot], known.conversation == row.conversation, row.seq != known.seq &+ 1 {
                return "entry \(row.index) gave conversation \(row.conversation) the seq \(row.seq) after \(known.seq)"
            }
            last[slot] = (row.conversation, row.seq)
        }
        return nil
    }
}
