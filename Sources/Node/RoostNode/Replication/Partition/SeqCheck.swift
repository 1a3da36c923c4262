internal import RoostChat
import RoostModel

/// Checks that each event of a conversation gets the seq (sequence number) that follows the previous event's.
///
/// It remembers the seqs independently of the partition's state, so it also notices a conversation that was evicted
/// from the cache and came back different. It uses a small hash table in which conversations replace each other. The
/// first event of a conversation that is not in the table goes unchecked.
struct SeqCheck {
    private static let slots: Int = 256

    private var last: [(conversation: ConversationID, seq: UInt64)?] = Array(repeating: nil, count: slots)

    /// Returns a description of the first event with a wrong seq, or nil if there is none.
    mutating func breach(in changes: [StateChange]) -> String? {
        for case .message(let row) in changes {
            let id = row.conversation.uuid
            let slot = Int((id.high ^ id.low) % UInt64(Self.slots))
            if let known = last[slot], known.conversation == row.conversation, row.seq != known.seq &+ 1 {
                return "entry \(row.index) gave conversation \(row.conversation) the seq \(row.seq) after \(known.seq)"
            }
            last[slot] = (row.conversation, row.seq)
        }
        return nil
    }
}
