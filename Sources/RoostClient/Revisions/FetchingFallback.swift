internal import RoostModel

/// A cluster that does not offer `state` sends no new copies, so the device fetches whatever an event may have changed.
extension ChatState {
    /// - Parameter seqs: the messages that the event has changed, beside the conversation itself.
    mutating func fetchUnlessTold(_ seqs: [UInt64?], in id: ConversationID) {
        guard offersState == false else { return }
        outdated[id, default: []].formUnion(seqs.compactMap { $0 })
        effects.toFetch.insert(id)
    }
}

extension Messenger {
    /// A node gives no more messages for one list of seqs.
    private static let maxSeqs: Int = 50

    /// It must have returned before the events are acknowledged.
    func fetchOutdatedMessages() async {
        for (id, seqs) in exchange(&state.outdated, with: [:]).sorted(by: { $0.key < $1.key }) {
            do { try await fetchCopies(of: seqs.sorted(), in: id) } catch { change { $0.reload(id) } }
        }
    }

    private func fetchCopies(of seqs: [UInt64], in id: ConversationID) async throws(RoostError) {
        for first in stride(from: 0, to: seqs.count, by: Self.maxSeqs) {
            let asked: ArraySlice<UInt64> = seqs[first...].prefix(Self.maxSeqs)
            let list: String = asked.map(String.init).joined(separator: ",")
            let found: [MessageRecord] = try await get("conversations/\(id)/messages", [("seqs", list)])
            change { state in
                for seq in asked {
                    state.receive(copy: found.first { $0.seq == seq } ?? MessageRecord(hiddenAt: MessagePlace(id, seq)))
                }
            }
        }
    }
}
