internal import RoostModel

extension Messenger {
    /// Fetches and stores a conversation's newest page, so that it can be read without a connection. This follows a
    /// `reload` frame, with which a node makes the device drop the conversation's stored messages. An open chat refills
    /// the store by itself.
    func refillStore(of id: ConversationID) {
        guard chats[id] == nil, state.conversations[id]?.lastMessage != nil else { return }
        start(.refill(id)) { messenger in
            let line = messenger.state.line
            let page = try await messenger.history(of: id, [], in: line)
            messenger.change { $0.effects.writes.append(.page(page, before: nil, isMainLine: line == .main)) }
        }
    }
}
