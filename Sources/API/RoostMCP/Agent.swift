internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// An AI agent that has authenticated to the MCP server with a token. It has the rights of the token's user, but only
/// in the conversations that the token opens.
struct Agent: Sendable {
    static let closed: Problem = .forbidden("this token does not open that conversation: see list_conversations")
    /// A group without a name is shown as a list of at most this many of its members.
    private static let namedMembers: Int = 5

    let services: Services
    let account: AccountRecord
    let token: AgentToken

    var node: any NodeService { services.node }
    var user: UserID { account.user }
    var viewer: Viewer { Viewer(user, isGuest: account.isGuest, hasBackEndToken: token.origin.isFromBackEnd) }

    func conversation(in arguments: JSONBody) throws -> ConversationID {
        guard let id: ConversationID = arguments["conversation"] else {
            throw Problem.invalid("conversation must be an id from list_conversations")
        }
        guard token.opens(id) else { throw Self.closed }
        return id
    }

    /// Returns the message that the tool's arguments `conversation` and `seq` name.
    func message(in arguments: JSONBody) async throws -> Message {
        let id = try conversation(in: arguments)
        guard let seq = try arguments.seq("seq") else { throw Problem.missing("seq") }
        guard let found = try await message(seq, in: id) else { throw Problem(.unknownMessage) }
        return found
    }

    func message(_ seq: UInt64, in id: ConversationID) async throws -> Message? {
        guard Message.seqs.contains(seq) else { return nil }
        let read = HistoryRead(of: id, for: user, before: seq + 1, after: seq - 1, limit: 1)
        return try await node.ask(read.with(viewer.rights)).first
    }

    /// Reads the given conversations as the user sees them, and leaves out those that the user is not in.
    func describe(_ ids: [ConversationID]) async throws -> [ConversationSnapshot] {
        try await node.byPartition(ids, of: \.uuid) {
            try await node.ask(
                BlockersConversationsRead(ConversationsRead($0, for: user), blocked: account.blocked), of: $1)
        }
    }

    /// Returns a page of the conversations that the token opens, most recently active first.
    func conversations(after place: ConversationPlace?, limit: Int) async throws -> (
        page: [ConversationSnapshot], next: ConversationPlace?
    ) {
        if let ids = token.conversations {
            let rest = try await describe(ids).filter { each in place.map { $0 < each.listPlace } ?? true }
            let page = Array(rest.sorted { $0.listPlace < $1.listPlace }.prefix(limit))
            return (page, page.count < rest.count ? page.last?.listPlace : nil)
        }
        let read = ConversationListRead(of: user, after: place, limit: UInt32(limit))
        let list = try await node.show(read, in: node.footprint(of: user)).whole().list
        return (list.conversations, list.nextCursor(limit: read.limit).flatMap { ConversationPlace(base64URL: $0) })
    }

    /// Returns the people whom the user may find and whose name or username begins with `name`.
    func people(named name: String, as argument: String, limit: Int = 20) async throws -> [Person] {
        try await node.people(named: name, as: argument, for: viewer, limit: UInt32(limit))
    }

    /// Throws an error with status 400 if the person is a guest other than the user, because a guest could take a
    /// colleague's display name.
    func refuseGuest(_ person: Person, namedBy argument: String) throws {
        guard person.isGuest, person.user != user else { return }
        throw Problem.invalid(
            "\(argument) matches only a guest, who can choose any name: give a user_id from find_people")
    }

    func names(of conversations: [ConversationSnapshot]) async throws -> [ConversationID: String] {
        let people: [UserID: Person] = try await node.people(in: conversations.filter { $0.name == nil })
        return conversations.reduce(into: [:]) { names, conversation in
            let others = conversation.members.filter { $0.user != user || conversation.memberCount == 1 }.prefix(
                Self.namedMembers)
            names[conversation.id] =
                conversation.name ?? others.compactMap { people[$0.user]?.markedName }.joined(separator: ", ")
        }
    }
}

extension ConversationSnapshot {
    var listPlace: ConversationPlace { ConversationPlace(activeAt: reading?.details?.activeAt ?? 0, conversation: id) }
}

extension Person {
    var shownName: String { TokenBudget.shortened(name ?? username, to: TokenBudget.name) }

    /// The person's name, followed by "(guest)" for a guest. It is for texts that have no `guest` field beside them. A
    /// guest's name is shortened further, to leave room for that suffix.
    var markedName: String {
        isGuest ? TokenBudget.shortened(name ?? username, to: TokenBudget.name / 2) + " (guest)" : shownName
    }

    func isCalled(_ fullName: String) -> Bool { name?.lowercased() == fullName.lowercased() }

    var identity: JSONText {
        .object {
            $0.field("user_id", user)
            $0.field("username", TokenBudget.shortened(username, to: TokenBudget.name))
            $0.field("name", shownName)
            $0.markGuest(self)
        }
    }
}

extension JSONText {
    /// Writes `"guest": true` if the person is a guest. Call this method wherever an agent is shown a person's name.
    mutating func markGuest(_ person: Person?) { if person?.isGuest == true { field("guest", true) } }
}
