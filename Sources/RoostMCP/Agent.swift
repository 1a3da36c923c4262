internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// Does what the holder of a token asks for, with its user's rights and only in the conversations that it opens.
struct Agent: Sendable {
    private static let pageSize: UInt32 = 50
    private static let maxFound: UInt32 = 20
    /// A group without a name goes by this many of its members.
    private static let namedMembers: Int = 5
    private static let closed: Problem = .forbidden(
        "this token does not open that conversation: see list_conversations")

    let node: any NodeService
    let user: UserID
    let token: AgentToken
    let isGuest: Bool

    // MARK: Reading

    func listConversations(_ arguments: JSONBody) async throws -> JSONText {
        var (shown, next): ([ConversationSnapshot], String?) = ([], nil)
        if let ids = token.conversations {
            shown = try await describe(ids).sorted {
                $0.reading?.details?.activeAt ?? 0 > $1.reading?.details?.activeAt ?? 0
            }
        } else {
            let page = ConversationListRead(
                of: user, after: try cursor(in: arguments) { ConversationPlace(base64URL: $0) }, limit: Self.pageSize)
            let list: ConversationList = try await node.show(page, in: node.footprint(of: user)).whole().list
            (shown, next) = (list.conversations, list.nextCursor(after: page))
        }
        let names: [ConversationID: String] = try await names(of: shown)
        return .object {
            $0.objects("conversations", shown) { json, conversation in
                json.field("id", conversation.id)
                json.field("name", names[conversation.id])
                json.field("type", conversation.type.name)
                json.field("description", ifPresent: conversation.description)
                json.field("member_count", conversation.memberCount)
                json.field("unread", conversation.reading?.unread)
            }
            $0.field("next_cursor", next)
        }
    }

    func readMessages(_ arguments: JSONBody) async throws -> JSONText {
        let (id, root): (ConversationID, UInt64?) = try (conversation(in: arguments), seq("thread", in: arguments))
        let (before, after): (UInt64?, UInt64?) = try (
            seq("before", in: arguments), seq("after", in: arguments, from: 0)
        )
        guard before == nil || after == nil else { throw Problem.invalid("before and after cannot be combined") }
        let read = HistoryRead(
            of: id, for: user, before: after == nil ? before ?? UInt64(Int64.max) : nil, after: after,
            limit: Self.pageSize)
        var messages: [Message] = try await node.ask(ThreadHistoryRead(read, root: root))
        if let root, after == nil, root < before ?? .max, messages.count < Self.pageSize {
            messages += try await message(root, in: id)
        }
        return try await page(of: messages.sorted { $0.seq < $1.seq })
    }

    func searchMessages(_ arguments: JSONBody) async throws -> JSONText {
        let text: String = try arguments.required("query")
        _ = try SearchRoutes.pattern(text, named: "query", at: node)
        let before: Int64 = try cursor(in: arguments) { Int64($0) } ?? .max
        @Sendable func read(in id: ConversationID?) -> SearchRead {
            SearchRead(for: text, by: user, in: id, before: before, limit: Self.maxFound)
        }
        // Nothing else is searched, so not even a cursor tells of another conversation.
        let pages: [SearchPage] =
            if let ids = token.conversations {
                try await concurrently(describe(ids)) { try await node.ask(read(in: $0.id)) }
            } else {
                try await node.gather(from: node.footprint(of: user)) { _ in read(in: nil) }.whole().map(\.answer)
            }
        let found: SearchPage = SearchRoutes.merge(pages, limit: Int(Self.maxFound))
        return try await page(of: found.messages, next: found.reached.map(String.init))
    }

    func findPeople(_ arguments: JSONBody) async throws -> JSONText {
        let people: [Person] = try await node.people(
            named: arguments.required("query"), as: "query", for: user, isGuest: isGuest, limit: Self.maxFound)
        return .object { $0.field("people", people) }
    }

    // MARK: Writing

    func sendMessage(_ arguments: JSONBody) async throws -> JSONText {
        let (text, limit): (String, Int) = (try arguments.required("text"), node.configuration.limits.maxContent)
        let content: ByteBuffer = JSONText { $0.value(text) }.bytes
        guard !text.allSatisfy(\.isWhitespace), content.readableBytes <= limit else {
            throw Problem.invalid("text must not be blank, and may have \(limit) bytes")
        }
        let named = try await node.visible(
            Array(node.people(Self.named(in: text)).values), toGuest: isGuest ? user : nil)
        var details = MessageDetails(mentions: named.map(\.user).sorted())
        (details.thread, details.agent) = (try seq("thread", in: arguments).map { ThreadReply(root: $0) }, token.name)
        var send = ClientSend(
            id: nil, conversation: try arguments.optional("conversation"), type: MarkdownWords.type, content: content,
            details: details)
        send.toUser = try arguments.optional("to_user")
        let direct: ConversationID? = send.toUser.flatMap(UsernameRules.userID(named:)).map {
            ConversationID(direct: user, $0)
        }
        guard let target = direct ?? send.conversation else {
            throw Problem.invalid("give conversation, or a user's id or username as to_user")
        }
        guard token.opens(target) else { throw Self.closed }
        let key: String? = try arguments.optional("id")
        let id: UUID128 =
            if let key { UUID128(key) ?? .version5(namespace: token.id.uuid, name: key.utf8) } else {
                await node.makeUUID()
            }
        let accepted: AcceptedSend = try await node.send(send, MessageID(id), from: user)
        return .object {
            $0.field("conversation", accepted.conversation)
            $0.field("seq", accepted.seq)
        }
    }

    func react(_ arguments: JSONBody) async throws -> JSONText {
        let (id, emoji): (ConversationID, String) = try (conversation(in: arguments), arguments.required("emoji"))
        guard let seq = try seq("seq", in: arguments) else { throw Problem.missing("seq") }
        guard let found = try await message(seq, in: id).first else { throw Problem(.unknownMessage) }
        let all: [String] = Emoji.distinct((found.state?.ownReactions ?? []) + [emoji])
        guard UserReactions.allows(all) else {
            throw Problem.invalid(
                "emoji must be one Unicode emoji, and a user may give a message \(UserReactions.limit)")
        }
        let change = ClientChange(id: nil, conversation: id, target: seq, kind: .react(all))
        try await node.apply(.send(change.command(id: MessageID(await node.makeUUID()), from: user, on: .server)))
        return .object { $0.field("my_reactions", all) }
    }

    // MARK: Arguments

    private static func named(in text: String) -> [UserID] {
        text.split(whereSeparator: \.isWhitespace).filter { $0.first == "@" }.prefix(ClientSend.maxMentions).compactMap
        {
            UsernameRules.userID(
                of: String($0.dropFirst().dropLast($0.reversed().prefix(while: \.isPunctuation).count)))
        }
    }

    private func conversation(in arguments: JSONBody) throws -> ConversationID {
        let id: ConversationID = try arguments.required("conversation")
        guard token.opens(id) else { throw Self.closed }
        return id
    }

    private func seq(_ name: StaticString, in arguments: JSONBody, from lowest: UInt64 = 1) throws -> UInt64? {
        let seq: UInt64? = try arguments.optional(name)
        guard seq.map((lowest...Message.seqs.upperBound).contains) ?? true else {
            throw Problem.invalid("\(name) must be the seq of a message")
        }
        return seq
    }

    private func cursor<Place>(in arguments: JSONBody, _ parse: (String) -> Place?) throws -> Place? {
        guard let text: String = try arguments.optional("cursor") else { return nil }
        guard let place = parse(text) else {
            throw Problem.invalid("cursor must be the next_cursor of an earlier page")
        }
        return place
    }

    // MARK: Answers

    private func message(_ seq: UInt64, in id: ConversationID) async throws -> [Message] {
        try await node.ask(HistoryRead(of: id, for: user, before: seq + 1, after: seq - 1, limit: 1))
    }

    /// Leaves out the conversations that the user is not in.
    private func describe(_ ids: [ConversationID]) async throws -> [ConversationSnapshot] {
        try await node.byPartition(ids, of: \.uuid) { try await node.ask(ConversationsRead($0, for: user), of: $1) }
    }

    private func names(of conversations: [ConversationSnapshot]) async throws -> [ConversationID: String] {
        let people: [UserID: Person] = try await node.people(in: conversations.filter { $0.name == nil })
        return conversations.reduce(into: [:]) { names, conversation in
            let others = conversation.members.filter { $0.user != user || conversation.memberCount == 1 }.prefix(
                Self.namedMembers)
            names[conversation.id] =
                conversation.name ?? others.compactMap { people[$0.user]?.shownName }.joined(separator: ", ")
        }
    }

    private func page(of messages: [Message], next: String? = nil) async throws -> JSONText {
        let names: [ConversationID: String] = try await names(of: describe(Set(messages.map(\.conversation)).sorted()))
        let people: [UserID: Person] = try await node.people(messages.map(\.sender))
        return .object {
            $0.objects("messages", messages) { json, message in
                json.field("conversation", message.conversation)
                json.field("conversation_name", names[message.conversation])
                json.field("seq", message.seq)
                json.field("sender_id", message.sender)
                json.field("sender", people[message.sender]?.shownName)
                json.field("sent_at", Timestamps.rfc3339(message.sentAt))
                json.field("text", JSONBody.text(of: message.content))
                json.field("thread", ifPresent: message.details?.thread?.root)
                json.field("replies", ifPresent: message.details?.replies?.count)
                json.field("poll_options", ifPresent: message.details?.poll?.options)
                json.field("agent", ifPresent: message.details?.agent)
                if !message.attachments.isEmpty { json.field("files", message.attachments.map(\.name)) }
                if message.state?.isDeleted == true { json.field("deleted", true) }
            }
            $0.field("next_cursor", ifPresent: next)
        }
    }
}

extension Person {
    fileprivate var shownName: String { name ?? username }
}
