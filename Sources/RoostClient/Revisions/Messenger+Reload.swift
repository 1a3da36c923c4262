internal import RoostModel

extension Messenger {
    /// A `reload` has emptied the store, so this stores the newest page again for reading without a connection. An open
    /// chat does that by itself.
    func refillStore(of id: ConversationID) {
        guard chats[id] == nil, state.conversations[id]?.lastMessage != nil else { return }
        start(.refill(id)) { messenger in
            let line: MessageLine = messenger.state.line
            let page: [MessageRecord] = try await messenger.history(of: id, [], in: line)
            messenger.change { $0.effects.writes.append(.page(page, before: nil, isMainLine: line == .main)) }
        }
    }
}
