internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension NodeService {
    /// - Throws: 403, 404, 503.
    func answer(_ id: ConversationID, for user: UserID) async throws -> Response {
        guard let conversation = try await ask(ConversationRead(id, for: user)) else {
            throw Problem(.noConversation(id))
        }
        return try await answer(conversation, for: user)
    }

    func answer(_ found: ConversationSnapshot, for user: UserID) async throws -> Response {
        let conversation: ConversationSnapshot = await withoutBlockedMentions([found], for: user).value.first ?? found
        let people = try await people(in: [conversation])
        return .json { $0.conversation(conversation, people) }
    }

    func people(in conversations: [ConversationSnapshot]) async throws -> [UserID: Person] {
        try await people(conversations.lazy.flatMap { $0.members.lazy.map(\.user) })
    }

    /// Renders a conversation for a session. Nil if it is unavailable right now.
    func describe(_ conversation: ConversationID, for user: UserID) async -> ConversationFrame? {
        switch await read(ConversationRead(conversation, for: user)) {
        case .success(let first?):
            let found: ConversationSnapshot = await withoutBlockedMentions([first], for: user).value.first ?? first
            var json = JSONText()
            json.conversation(found, (try? await people(in: [found])) ?? [:])
            return ConversationFrame(conversation, json.bytes)
        case .success(nil), .failure(.notMember):
            let settings = try? await read(FormerMemberRead(user, of: conversation)).get()
            return ConversationFrame(conversation, nil, settings: settings)
        case .failure: return nil
        }
    }
}

extension JSONText {
    mutating func conversation(_ conversation: ConversationSnapshot, _ people: [UserID: Person]) {
        object {
            $0.field("id", conversation.id)
            $0.field("type", conversation.type.name)
            $0.field("name", conversation.name)
            $0.field("avatar", conversation.avatar)
            $0.field("description", conversation.description)
            $0.field("ttl", conversation.ttl > 0 ? conversation.ttl : nil)
            let rules = conversation.access?.rules ?? ConversationRules()
            $0.field("visibility", rules.visibility.name)
            $0.field("history", rules.history.name)
            $0.field("slow_seconds", rules.slowSeconds)
            $0.field("silenced_until", microseconds: conversation.access?.silencedUntil)
            $0.field("created_at", time: conversation.createdAt)
            $0.field("last_seq", conversation.lastSeq)
            $0.field("member_count", Int(conversation.memberCount))
            let details: ReadingDetails? = conversation.reading?.details
            $0.array("members", conversation.members) { json, member in
                json.member(member, people, missed: details?.absences.first { $0.user == member.user }?.missed)
            }
            conversation.settings.writeFields(to: &$0)
            // Omitted while a full disk keeps the tables out of date.
            guard let reading = conversation.reading else { return }
            $0.field("read_seq", reading.readSeq)
            $0.field("unread", reading.unread)
            $0.field("mentions", reading.mentions)
            for name in Features.countNames { $0.field(name, details?.counts.first { $0.name == name }?.value ?? 0) }
            $0.field("last_message", reading.lastMessage)
            if let details { $0.field("active_at", microseconds: details.activeAt) }
        }
    }

    mutating func member(_ member: MemberSnapshot, _ people: [UserID: Person], missed: [MissedSeqs]? = nil) {
        object {
            people.known(member.user).writeFields(to: &$0)
            $0.field("role", member.role.name)
            $0.field("delivered_seq", member.delivered)
            $0.field("read_seq", member.read)
            if let missed { $0.field("missed", missed) }
        }
    }
}
