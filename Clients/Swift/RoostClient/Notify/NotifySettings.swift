public import RoostModel

/// Requests that set notification levels. With the level `mentions`, only direct messages, mentions, replies in
/// followed threads and reminders are pushed and count in the badge.
extension RoostClient {
    /// Sets a conversation's level. This is not one of the other settings' parameters, because nil is a value here: it
    /// makes the conversation follow the account's level.
    @discardableResult
    public func changeSettings(of id: ConversationID, notify: NotifyLevel?, token: String) async throws(RoostError)
        -> Conversation
    {
        try await setLevel(notify, of: id, token).decoded()
    }

    fileprivate func setLevel(_ level: NotifyLevel?, of id: ConversationID, _ token: String) async throws(RoostError)
        -> APIResponse
    {
        let name = level.map { JSONValue.string($0.name) } ?? JSONValue.null
        return try await submit("PUT", "/api/conversations/\(id)/me", ["notify": name], token)
    }
}

extension Messenger {
    /// Sets the account's notification level. This needs a connection.
    public func changeSettings(notify: NotifyLevel) async throws(RoostError) {
        _ = try await call { client, token throws(RoostError) in
            try await client.changeProfile(notify: notify, token: token)
        }
        try await loadNotifyLevel()
    }

    func loadNotifyLevel() async throws(RoostError) {
        link.levelsAsked += 1
        let number = link.levelsAsked
        let profile: JSONValue = try await get("me")
        keepNotifyLevel(profile["notify"]?.stringValue, ofRequest: number)
    }

    /// Stores the account's notification level from the response to the request with this number. Does nothing if the
    /// response to a later request has arrived first.
    func keepNotifyLevel(_ name: String?, ofRequest number: Int) {
        guard number > link.levelsAnswered else { return }
        link.levelsAnswered = number
        let level = NotifyLevel(name: name ?? "") ?? .all
        guard level.name != account.notify else { return }
        account.notify = level.name
        save([.account(account)])
        change {
            $0.notify = level
            $0.effects.changed.formUnion($0.conversations.keys)
        }
    }
}

extension LiveChat {
    /// Sets this conversation's notification level. Nil makes the conversation follow the account's level. This needs a
    /// connection.
    public func changeSettings(notify: NotifyLevel?) async throws(RoostError) {
        let record: ConversationRecord = try await messenger.call { client, token throws(RoostError) in
            try await client.setLevel(notify, of: id, token).decoded()
        }
        messenger.change { $0.receive(record) }
    }
}
