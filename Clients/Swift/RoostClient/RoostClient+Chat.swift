public import RoostModel
internal import Synchronization

/// Profiles, blocks, settings of conversations, and calls about single messages.
///
/// Where a parameter is a double optional, leave it out to keep the value and pass `.some(nil)` to remove it.
extension RoostClient {
    // MARK: People

    public func profile(token: String) async throws(RoostError) -> Profile { try await get("/api/me", [], token) }

    /// - Parameter notify: the notification level of the conversations that have none of their own.
    @discardableResult
    public func changeProfile(
        name: String?? = nil, avatar: String?? = nil, about: String?? = nil, meta: JSONValue? = nil,
        hidesReceipts: Bool? = nil, notify: NotifyLevel? = nil, token: String
    ) async throws(RoostError) -> Profile {
        let fields = [
            "name": name.map(Self.text), "avatar": avatar.map(Self.text), "about": about.map(Self.text), "meta": meta,
            "hide_receipts": hidesReceipts.map(JSONValue.bool), "notify": notify.map { JSONValue.string($0.name) },
        ]
        return try await submit("PUT", "/api/me", fields, token).decoded()
    }

    /// Ends all tokens of the user, and returns a new one.
    public func changePassword(from old: String, to new: String, token: String) async throws(RoostError) -> AccessToken
    {
        replacedToken.withLock { $0 = token }
        do {
            let fields: [String: JSONValue?] = ["old": .string(old), "new": .string(new)]
            return try await submit("PUT", "/api/me/password", fields, token, repeatable: false).decoded()
        } catch {
            replacedToken.withLock { $0 = nil }
            throw error
        }
    }

    /// Deletes the account permanently. It leaves its groups, and its messages are removed, soon afterwards.
    /// - Parameters:
    ///   - password: needed if the account has one. Without it, this throws `password_required`.
    ///   - code: needed if the account has a second factor.
    public func deleteAccount(removingMessages: Bool, password: String? = nil, code: String? = nil, token: String)
        async throws(RoostError)
    {
        let target = "/api/me?messages=\(removingMessages ? "remove" : "keep")"
        try await submitOnce("DELETE", target, ["password": password, "code": code], token)
    }

    /// Up to 100 users. Those that do not exist are left out.
    public func users(_ ids: [UserID], token: String) async throws(RoostError) -> [User] {
        try await get("/api/users", [("ids", ids.map(\.description).joined(separator: ","))], token)
    }

    public func users(startingWith text: String, token: String) async throws(RoostError) -> [User] {
        try await get("/api/users", [("q", text)], token)
    }

    /// Everybody who can be found, by name. `cursor` is the `nextCursor` of the page before.
    /// - Throws: `people_off` unless the cluster has `auth.list_people`.
    public func people(cursor: String? = nil, limit: Int = 50, token: String) async throws(RoostError) -> PeoplePage {
        try await get("/api/people", [("cursor", cursor), ("limit", String(limit))], token)
    }

    public func blockedUsers(token: String) async throws(RoostError) -> [User] {
        try await get("/api/blocks", [], token)
    }

    public func block(_ user: UserID, token: String) async throws(RoostError) {
        try await submit("PUT", "/api/blocks/\(user)", [:], token)
    }

    public func unblock(_ user: UserID, token: String) async throws(RoostError) {
        try await submit("DELETE", "/api/blocks/\(user)", [:], token)
    }

    // MARK: Conversations

    /// - Parameters:
    ///   - ttl: seconds after which new messages disappear.
    ///   - visibility: like `history` and `slowSeconds`, one of the conversation's `rules`.
    ///   - membersAdd: whether every member may add people and make invite links, or only the owner and admins.
    ///   - isClosed: whether the group takes no more messages, changes or new members.
    @discardableResult
    public func changeConversation(
        _ id: ConversationID, name: String?? = nil, avatar: String?? = nil, description: String?? = nil,
        ttl: UInt32?? = nil, visibility: ConversationRules.Visibility? = nil, history: ConversationRules.History? = nil,
        slowSeconds: UInt32? = nil, membersAdd: Bool? = nil, isClosed: Bool? = nil, token: String
    ) async throws(RoostError) -> Conversation {
        let seconds: JSONValue? = ttl.map { $0.map(JSONValue.count) ?? .null }
        let fields: [String: JSONValue?] = [
            "name": name.map(Self.text), "avatar": avatar.map(Self.text), "ttl": seconds,
            "description": description.map(Self.text),
            "visibility": visibility.map { .string($0.name) }, "history": history.map { .string($0.name) },
            "slow_seconds": slowSeconds.map(JSONValue.count), "members_add": membersAdd.map(JSONValue.bool),
            "closed": isClosed.map(JSONValue.bool),
        ]
        return try await submit("PUT", "/api/conversations/\(id)", fields, token).decoded()
    }

    /// The user's own settings for a conversation, also for one that they have left.
    public func settings(of id: ConversationID, token: String) async throws(RoostError) -> ConversationSettings {
        try await get("/api/conversations/\(id)/me", [], token)
    }

    /// Changes the user's own settings for a conversation, also for one that they have left.
    /// - Parameters:
    ///   - mutedUntil: UNIX seconds; 0 unmutes it.
    ///   - clearedTo: hides all messages up to this seq from the user, permanently.
    @discardableResult
    public func changeSettings(
        of id: ConversationID, mutedUntil: Double? = nil, isArchived: Bool? = nil, isPinned: Bool? = nil,
        clearedTo: UInt64? = nil, token: String
    ) async throws(RoostError) -> Conversation {
        let fields: [String: JSONValue?] = [
            "muted_until": mutedUntil.map(JSONValue.number), "archived": isArchived.map(JSONValue.bool),
            "pinned": isPinned.map(JSONValue.bool), "cleared_to": clearedTo.map { .integer(Int64(clamping: $0)) },
        ]
        return try await submit("PUT", "/api/conversations/\(id)/me", fields, token).decoded()
    }

    // MARK: Messages

    /// A message between older and newer ones, newest first.
    public func history(of id: ConversationID, around seq: UInt64, size: Int = 50, token: String)
        async throws(RoostError) -> [StoredMessage]
    {
        try await get("/api/conversations/\(id)/messages", [("around", "\(seq)"), ("size", "\(size)")], token)
    }

    /// Up to 50 messages, newest first. Those that the user cannot read are left out.
    public func messages(_ seqs: [UInt64], in id: ConversationID, token: String) async throws(RoostError)
        -> [StoredMessage]
    {
        let list = seqs.map(String.init).joined(separator: ",")
        return try await get("/api/conversations/\(id)/messages", [("seqs", list)], token)
    }

    /// Up to 100 pinned messages, newest first.
    public func pinnedMessages(in id: ConversationID, before: UInt64? = nil, size: Int = 50, token: String)
        async throws(RoostError) -> [StoredMessage]
    {
        let query = [("pinned", "true"), ("before", before?.description)]
        let found: [StoredMessage] = try await page(of: id, query, size, token)
        // A message may be unpinned or deleted while the node reads the page.
        return found.filter(\.isPinned)
    }

    /// Up to 100 messages with attachments, newest first.
    public func messagesWithFiles(in id: ConversationID, before: UInt64? = nil, size: Int = 50, token: String)
        async throws(RoostError) -> [StoredMessage]
    {
        let query = [("files", "true"), ("before", before?.description)]
        let found: [StoredMessage] = try await page(of: id, query, size, token)
        // A message may be deleted while the node reads the page.
        return found.filter { !$0.attachments.isEmpty }
    }

    /// Up to 100 messages in which others mention the user or everybody, also in threads. They are newest first, or
    /// oldest first with `after`.
    public func mentions(
        in id: ConversationID, before: UInt64? = nil, after: UInt64? = nil, size: Int = 50, token: String
    ) async throws(RoostError) -> [StoredMessage] {
        let place: [(String, String?)] = [("before", before?.description), ("after", after?.description)]
        return try await page(of: id, place + [("mentions", "true")], size, token)
    }

    /// Who has last pinned or unpinned each message: up to 100 changes, newest first.
    public func pinChanges(in id: ConversationID, before: UInt64? = nil, size: Int = 50, token: String)
        async throws(RoostError) -> [PinChange]
    {
        try await page(of: id, [("pin_changes", "true"), ("before", before?.description)], size, token)
    }

    /// Like `history`, with the conversation's own events between the messages.
    public func timeline(
        of id: ConversationID, before: UInt64? = nil, after: UInt64? = nil, size: Int = 50, token: String
    ) async throws(RoostError) -> [TimelineEntry] {
        let place = [("before", before?.description), ("after", after?.description)]
        return try await page(of: id, place + [("events", "true")], size, token)
    }

    func page<Entry: Decodable>(
        of id: ConversationID, _ query: [(String, String?)], _ size: Int, _ token: String
    ) async throws(RoostError) -> [Entry] {
        try await get("/api/conversations/\(id)/messages", query + [("size", String(size))], token)
    }

    /// Deletes a message on all of the user's devices. The other members keep it.
    public func deleteForMe(_ seq: UInt64, in id: ConversationID, token: String) async throws(RoostError) {
        try await submit("DELETE", "/api/conversations/\(id)/messages/\(seq)?for=me", [:], token)
    }

    public func reactions(to seq: UInt64, in id: ConversationID, token: String) async throws(RoostError) -> [Reaction] {
        struct Answer: Decodable { var reactions: [Reaction] }
        let answer: Answer = try await get("/api/conversations/\(id)/messages/\(seq)/reactions", [], token)
        return answer.reactions
    }

    public func receipts(of seq: UInt64, in id: ConversationID, cursor: String? = nil, token: String)
        async throws(RoostError) -> ReceiptPage
    {
        try await get("/api/conversations/\(id)/messages/\(seq)/receipts", [("after", cursor)], token)
    }

    /// Reports a message to the operators.
    public func report(_ seq: UInt64, in id: ConversationID, reason: String, token: String) async throws(RoostError) {
        let fields: [String: JSONValue?] = [
            "conversation_id": .string(id.description), "seq": .integer(Int64(clamping: seq)),
            "reason": .string(reason),
        ]
        try await submit("POST", "/api/reports", fields, token)
    }

    /// Newest first, each with its `excerpt`. Pass the last page's `nextCursor` for older ones. `partial` is as for
    /// `conversations`. With `openGroups`, it also searches the groups that the user could read by joining.
    public func search(
        _ text: String, in id: ConversationID? = nil, cursor: String? = nil, partial: Bool = false,
        openGroups: Bool = false, token: String
    ) async throws(RoostError) -> SearchResults {
        let scope: String? = openGroups ? "open" : nil
        let query = [("q", text), ("conversation_id", id?.description), ("cursor", cursor), ("scope", scope)]
        return try await get("/api/search", query + [("partial", String(partial))], token)
    }

    private static func text(_ text: String?) -> JSONValue { text.map(JSONValue.string) ?? .null }
}
