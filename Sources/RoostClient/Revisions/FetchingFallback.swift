internal import RoostModel

/// A cluster with the feature `state` sends a new copy of each message or conversation that changes. Other clusters do
/// not, so the device then fetches whatever an event may have changed.
extension ChatState {
    /// Notes that the conversation and some of its messages must be fetched, unless the cluster sends new copies.
    /// - Parameter seqs: the messages that the event has changed.
    mutating func fetchUnlessTold(_ seqs: [UInt64?], in id: ConversationID) {
        guard offersState == false else { return }
        outdated[id, default: []].formUnion(seqs.compactMap { $0 })
        effects.toFetch.insert(id)
    }
}

extension Messenger {
    /// The most messages that a node returns for one list of seqs.
    private static let maxSeqs: Int = 50

    /// Fetches the messages that `fetchUnlessTold` has noted. This must finish before the events that changed them are
    /// acknowledged.
    func fetchOutdatedMessages() async {
        for (id, seqs) in exchange(&state.outdated, with: [:]).sorted(by: { $0.key < $1.key }) {
            do { try await fetchCopies(of: seqs.sorted(), in: id) } catch { change { $0.reload(id) } }
        }
    }

    private func fetchCopies(of seqs: [UInt64], in id: ConversationID) async throws(RoostError) {
        for first in stride(from: 0, to: seqs.count, by: Self.maxSeqs) {
            let asked: ArraySlice<UInt64> = seqs[first...].prefix(Self.maxSeqs)
            let list = asked.map(String.init).joined(separator: ",")
            let found: [MessageRecord] = try await get("conversations/\(id)/messages", [("seqs", list)])
            change { state in
                for seq in asked {
                    state.receive(copy: found.first { $0.seq == seq } ?? MessageRecord(hiddenAt: MessagePlace(id, seq)))
                }
            }
        }
    }
}
