package import RoostChat
internal import RoostCore
package import RoostHTTPServer
package import RoostModel
internal import RoostNode
package import RoostProtocol

extension NodeService {
    /// Returns the HTTP response that describes a conversation as the user sees it.
    /// - Throws: 403 if the user may not see the conversation, 404 if it does not exist, or 503 if a partition is
    ///   unavailable.
    package func answer(_ id: ConversationID, for user: UserID, with rights: OpenGroupRights = .membership) async throws
        -> Response
    {
        guard let conversation = try await ask(ConversationRead(id, for: user).with(rights)) else {
            throw Problem(.noConversation(id))
        }
        return try await answer(conversation, for: user)
    }

    func answer(_ found: ConversationSnapshot, for user: UserID) async throws -> Response {
        let conversation: ConversationSnapshot = await withoutBlockedMentions([found], for: user).value.first ?? found
        let people = try await members(of: conversation, for: user).whole()
        return .json { $0.conversation(conversation, people) }
    }

    package func people(in conversations: [ConversationSnapshot]) async throws -> [UserID: Person] {
        try await people(conversations.lazy.flatMap { $0.members.lazy.map(\.user) })
    }
}
