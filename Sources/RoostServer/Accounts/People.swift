internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension NodeService {
    /// The users' public profiles. Unknown users are omitted.
    func people(_ users: some Sequence<UserID>) async throws -> [UserID: Person] {
        let once = Array(Set(users))
        let found = try await byPartition(once, of: \.uuid) { try await ask(PeopleRead($0), of: $1) }
        return Dictionary(found.map { ($0.user, $0) }) { first, _ in first }
    }

    func people(in conversations: [ConversationSnapshot]) async throws -> [UserID: Person] {
        try await people(conversations.lazy.flatMap { $0.members.lazy.map(\.user) })
    }
}

extension NodeService {
    /// - Throws: 403, 404, 503.
    func conversationAnswer(_ id: ConversationID, for user: UserID) async throws -> Response {
        guard let conversation = try await ask(ConversationRead(id, for: user)) else {
            throw Problem(.noConversation(id))
        }
        return try await answer(conversation)
    }

    func answer(_ conversation: ConversationSnapshot) async throws -> Response {
        let people = try await people(in: [conversation])
        return .json { $0.conversation(conversation, people) }
    }
}

extension JSONText {
    mutating func conversation(_ conversation: ConversationSnapshot, _ people: [UserID: Person]) {
        object {
            $0.field("id", conversation.id.description)
            $0.field("type", conversation.type.name)
            $0.field("name", conversation.name)
            $0.field("avatar", conversation.avatar)
            $0.field("ttl", conversation.ttl > 0 ? conversation.ttl : nil)
            $0.field("created_at", Timestamps.rfc3339(conversation.createdAt))
            $0.field("last_seq", conversation.lastSeq)
            $0.field("member_count", Int(conversation.memberCount))
            $0.array("members", conversation.members) { $0.member($1, people) }
            conversation.settings.writeFields(to: &$0)
            // Omitted while a full disk keeps the tables out of date.
            guard let reading = conversation.reading else { return }
            $0.field("read_seq", reading.readSeq)
            $0.field("unread", reading.unread)
            $0.field("mentions", reading.mentions)
            $0.field("last_message", reading.lastMessage)
        }
    }

    mutating func member(_ member: MemberSnapshot, _ people: [UserID: Person]) {
        object {
            people.known(member.user).writeFields(to: &$0)
            $0.field("role", member.role.name)
            $0.field("delivered_seq", member.delivered)
            $0.field("read_seq", member.read)
        }
    }
}

extension [UserID: Person] {
    /// An account that was not found has an empty name.
    func known(_ user: UserID) -> Person { self[user] ?? Person(user: user, username: "") }
}
