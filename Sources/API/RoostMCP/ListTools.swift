internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The MCP tools that list conversations and people.
struct ListTools {
    private static let maxPeople: Int = 20

    let agent: Agent

    func conversations(_ arguments: JSONBody) async throws -> JSONText {
        let (page, end) = try await agent.conversations(
            after: arguments.cursor { ConversationPlace(base64URL: $0) },
            limit: arguments.limit(
                atMost: ReadLimits.conversations, usually: agent.token.conversations == nil ? 50 : nil))
        let names = try await agent.names(of: page)
        let rows = TokenBudget.fitting(page.map { Self.row(of: $0, named: names[$0.id]) })
        let next = (rows.count < page.count ? page[rows.count - 1].listPlace : end)?.base64URL
        return .object {
            $0.field("conversations", rows)
            $0.field("next_cursor", next)
            $0.leftOut(continuation("cursor", next))
        }
    }

    func people(_ arguments: JSONBody) async throws -> JSONText {
        let limit = try arguments.limit(atMost: Self.maxPeople)
        let people = try await agent.people(named: arguments.required("query"), as: "query", limit: limit + 1)
        let rows = TokenBudget.fitting(people.prefix(limit).map { JSONText.object($0.writeFields) })
        return .object {
            $0.field("people", rows)
            $0.leftOut(rows.count < people.count ? "More people match: give more of the name, or the username." : nil)
        }
    }

    /// Lists the users who have voted in a message's poll or reacted to the message, in the order of their ids.
    func responses(_ arguments: JSONBody) async throws -> JSONText {
        let message = try await agent.message(in: arguments)
        let after = try arguments.cursor { UserID($0) }
        let options = message.details?.poll?.options ?? []
        let reactions = try await agent.node.ask(
            ReactionsRead(to: message.seq, in: message.conversation, for: agent.user).with(agent.viewer.rights))
        var votes: [UserVotes] = []
        if !options.isEmpty {
            votes = try await agent.node.ask(
                VotesRead(of: message.seq, in: message.conversation, for: agent.user, after: after).with(
                    agent.viewer.rights))
        }
        let all = Set(reactions.map(\.user) + votes.map(\.user)).filter { user in after.map { $0 < user } ?? true }
        let users = try all.sorted().prefix(arguments.limit(atMost: 100))
        let people = try await agent.node.people(users)
        let rows = TokenBudget.fitting(
            users.map { user in
                let chosen = votes.first { $0.user == user }?.options.filter(options.indices.contains)
                return JSONText.object { json in
                    json.field("user_id", user)
                    json.field("name", people[user]?.shownName)
                    json.markGuest(people[user])
                    json.field(
                        "votes", ifPresent: chosen?.map { TokenBudget.shortened(options[$0], to: Poll.maxOption) })
                    json.field("reactions", ifPresent: reactions.first { $0.user == user }?.emoji)
                }
            })
        let next = rows.count < all.count ? users[rows.count - 1].description : nil
        return .object {
            $0.field("people", rows)
            $0.field("next_cursor", ifPresent: next)
            $0.leftOut(continuation("cursor", next))
        }
    }

    private static func row(of conversation: ConversationSnapshot, named name: String?) -> JSONText {
        .object { json in
            json.field("id", conversation.id)
            json.field("name", name)
            json.field("type", conversation.type.name)
            json.field(
                "description",
                ifPresent: conversation.description.map { TokenBudget.shortened($0, to: TokenBudget.message) })
            if conversation.access?.rules.isClosed == true { json.field("closed", true) }
            json.field("member_count", conversation.memberCount)
            json.field("unread", conversation.reading?.unread)
            guard let reading = conversation.reading else { return }
            let threads = reading.details?.threads ?? ThreadCounts()
            json.field("read_seq", reading.readSeq)
            if threads.onlyInThreads > 0 { json.field("unread_in_threads", threads.onlyInThreads) }
            if conversation.hasMentions { json.field("mentions_me", true) }
        }
    }
}
