internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The MCP tools that need a token with the scope `write`.
struct WriteTools {
    /// The most language model tokens for the name of a mentioned person. It is small enough that the names of all
    /// people whom one message can mention fit in one result.
    private static let nameBudget: Int = 140
    private static let severalPeople = Problem.invalid(
        "to_user matches several people: give a user_id from find_people")

    let agent: Agent

    private var node: any NodeService { agent.node }

    func send(_ arguments: JSONBody) async throws -> JSONText {
        let text: String = try arguments.required("text")
        let limit = node.configuration.limits.maxContent
        let content = JSONText { $0.value(text) }.bytes
        guard !text.allSatisfy(\.isWhitespace), content.readableBytes <= limit else {
            throw Problem.invalid("text must not be blank, and may have \(limit) bytes")
        }
        let conversation = try arguments.has("conversation") ? agent.conversation(in: arguments) : nil
        let given: String? = try arguments.optional("to_user")
        let named = try await person(called: given)
        let recipient = named?.user.description ?? given
        var peer: UserID?
        if let recipient { peer = try await node.userID(named: recipient) }
        guard let target = peer.map({ ConversationID(direct: agent.user, $0) }) ?? conversation else {
            throw Problem.invalid(
                "give conversation, or a user's id, username or full name as to_user: see find_people")
        }
        guard agent.token.opens(target) else { throw Agent.closed }
        let mentioned =
            if let peer {
                try await node.mentions(in: text, peer: peer, by: agent.viewer)
            } else {
                try await node.mentions(in: text, of: target, by: agent.viewer)
            }
        var details = MessageDetails(
            mentions: (mentioned.everybody ? [UserID.everybody] : []) + mentioned.people.map(\.user).sorted())
        details.thread = try arguments.seq("thread").map { ThreadReply(root: $0) }
        details.agent = agent.token.name
        var send = ClientSend(
            id: nil, conversation: conversation, type: MarkdownWords.type, content: content, details: details)
        send.toUser = recipient
        let key: String? = try arguments.optional("id")
        let id: UUID128 =
            if let key { UUID128(key) ?? .version5(namespace: agent.token.id.uuid, name: key.utf8) } else {
                await node.makeUUID()
            }
        let accepted: AcceptedSend
        do {
            accepted = try await node.send(send, MessageID(id), from: agent.viewer)
        } catch let problem as Problem where problem.code == "unknown_user" {
            throw Problem.invalid(
                problem.detail + ". to_user must be an id, a username or a full name: see find_people")
        }
        return .object {
            $0.field("conversation", accepted.conversation)
            $0.field("seq", accepted.seq)
            $0.field("to_user", ifPresent: named?.identity)
            $0.objects("mentioned", mentioned.people) {
                $0.field("user_id", $1.user)
                $0.field("name", TokenBudget.shortened($1.shownName, to: Self.nameBudget))
                $0.markGuest($1)
            }
            if details.mentions.isEmpty, text.contains("@") {
                $0.field(
                    "note",
                    "Nobody was mentioned. Only members of this conversation can be, and guests only by username.")
            }
            if mentioned.everybody { $0.field("mentioned_everybody", true) }
        }
    }

    /// Returns the one person with the given full name or `@username`. Returns nil if there is no such person, or if
    /// `given` is an account's id or bare username, which the caller resolves itself. Ids and usernames take
    /// precedence, because anybody can choose any full name.
    private func person(called given: String?) async throws -> Person? {
        guard let given, UserID(given) == nil else { return nil }
        let name = String(given.trimmingPrefix("@"))
        let names = try await node.resolve([given, name])
        let accounts = try await node.people([given, name].compactMap { names.userID(named: $0) })
        // The result must not tell a guest or a customer whether an account that is hidden from them exists.
        let owners = try await node.visible(Array(accounts.values), to: agent.viewer)
        if let exact = owners.first(where: { $0.user == names.userID(named: given) }) {
            guard exact.isGuest else { return nil }
            // A guest can also choose their username, so it must not win over a member who has that full name. An error
            // of the search is ignored, because the search refuses a very short name.
            let similar: [Person] = (try? await agent.people(named: name, as: "to_user", limit: 100)) ?? []
            if similar.contains(where: { !$0.isGuest && $0.isCalled(name) }) { throw Self.severalPeople }
            return nil
        }
        if let owner = owners.first { return owner }
        let namesakes = try await agent.people(named: name, as: "to_user", limit: 100).filter { $0.isCalled(name) }
        guard namesakes.count <= 1 else { throw Self.severalPeople }
        if let only = namesakes.first { try agent.refuseGuest(only, namedBy: "to_user") }
        return namesakes.first
    }

    func react(_ arguments: JSONBody) async throws -> JSONText {
        let found = try await agent.message(in: arguments)
        let emoji: String = try arguments.required("emoji")
        let all = Emoji.distinct((found.state?.ownReactions ?? []) + [emoji])
        guard UserReactions.allows(all) else {
            throw Problem.invalid(
                "emoji must be one Unicode emoji, and a user may give a message \(UserReactions.limit)")
        }
        let change = ClientChange(id: nil, conversation: found.conversation, target: found.seq, kind: .react(all))
        try await node.apply(.send(change.command(id: MessageID(await node.makeUUID()), from: agent.user, on: .server)))
        return .object { $0.field("my_reactions", all) }
    }
}
