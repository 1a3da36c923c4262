public import RoostModel
public import RoostProtocol

// These overloads keep the signatures of version 1.1 of this library. Apps name them in protocol conformances and
// function references, where a method with a further parameter does not match, even if that has a default value. The
// overloads have no default values themselves, so no call is ambiguous.

extension RoostClient {
    public func conversations(cursor: String?, limit: Int, partial: Bool, token: String) async throws(RoostError)
        -> ConversationPage
    {
        try await conversations(cursor: cursor, limit: limit, partial: partial, since: nil, token: token)
    }

    public func createConversation(
        type: ConversationType, name: String?, users: [UserID], id: ConversationID?, token: String
    ) async throws(RoostError) -> Conversation {
        try await createConversation(type: type, name: name, description: nil, users: users, id: id, token: token)
    }

    @discardableResult
    public func changeConversation(
        _ id: ConversationID, name: String??, avatar: String??, ttl: UInt32??,
        visibility: ConversationRules.Visibility?, history: ConversationRules.History?, slowSeconds: UInt32?,
        token: String
    ) async throws(RoostError) -> Conversation {
        try await changeConversation(
            id, name: name, avatar: avatar, description: nil, ttl: ttl, visibility: visibility, history: history,
            slowSeconds: slowSeconds, token: token)
    }

    @discardableResult
    public func changeProfile(name: String??, avatar: String??, meta: JSONValue?, hidesReceipts: Bool?, token: String)
        async throws(RoostError) -> Profile
    {
        try await changeProfile(
            name: name, avatar: avatar, about: nil, meta: meta, hidesReceipts: hidesReceipts, token: token)
    }

    public func previewInvite(code: String) async throws(RoostError) -> ConversationListing? {
        try await previewInvite(code: code, token: nil)
    }
}

extension RoostSession {
    public func send(_ text: String, attachments: [Attachment], to target: SendTarget) async throws(RoostError)
        -> Accepted
    {
        try await send(text, attachments: attachments, to: target, thread: nil)
    }

    @discardableResult
    public nonisolated func stream<Pieces: AsyncSequence & Sendable>(
        _ pieces: Pieces, to target: SendTarget, replyTo: UInt64?, mayBeStopped: Bool, id: MessageID
    ) async throws -> StreamedAnswer where Pieces.Element == String {
        try await stream(pieces, to: target, replyTo: replyTo, thread: nil, mayBeStopped: mayBeStopped, id: id)
    }

    public func markRead(_ conversation: ConversationID, upTo seq: UInt64) {
        markRead(conversation, upTo: seq, in: .main)
    }
}

extension ClientChange.Kind {
    public static func edit(text: String) -> Self { edit(text: text, type: "text") }
}

extension Messenger {
    public convenience init(
        servers: [String], store path: String?, tls: ClientTLS?, events: Bool,
        getToken: (@Sendable () async throws -> String?)?
    ) async throws(RoostError) {
        try await self.init(servers: servers, store: path, tls: tls, events: events, threads: false, getToken: getToken)
    }

    public func markRead(_ id: ConversationID, upTo seq: UInt64?) async {
        await markRead(id, upTo: seq, includingThreads: false)
    }
}

extension LiveChat {
    @discardableResult
    public func send(_ text: String, replyTo: ChatMessage?, mentions: [UserID], files: [OutgoingFile])
        throws(RoostError)
        -> ChatMessage.ID
    {
        try send(text, replyTo: replyTo, mentions: mentions, files: files, thread: nil)
    }

    @discardableResult
    public func send(
        content: JSONValue, type: String, replyTo: ChatMessage?, mentions: [UserID], files: [OutgoingFile],
        meta: JSONValue?, ttl: UInt32?, isSilent: Bool
    ) throws(RoostError) -> ChatMessage.ID {
        try send(
            content: content, type: type, replyTo: replyTo, mentions: mentions, files: files, meta: meta, ttl: ttl,
            isSilent: isSilent, thread: nil)
    }

    @discardableResult
    public func stream<Pieces: AsyncSequence & Sendable>(_ pieces: Pieces, replyTo: ChatMessage?, mayBeStopped: Bool)
        async throws -> StreamedAnswer where Pieces.Element == String
    {
        try await stream(pieces, replyTo: replyTo, thread: nil, mayBeStopped: mayBeStopped)
    }

    public func markRead(upTo message: ChatMessage?) async { await markRead(upTo: message, includingThreads: false) }
}
