internal import Foundation
internal import NIOCore
internal import RoostChat
package import RoostCore
package import RoostModel
internal import RoostProtocol
internal import RoostSystem

/// `roost export`: writes accounts, conversations and messages as JSON Lines. Messages are read as clients read them, so
/// what was deleted, replaced or has expired cannot appear.
package struct Export {
    package enum Scope {
        case cluster
        /// The user's account, and what they can read.
        case user(UserID)
        case conversation(ConversationID)
    }

    /// How many conversations are read together.
    private static let conversationsAtOnce: Int = 128

    private let client: DataClient
    private let withPasswords: Bool
    private let filesDirectory: String?
    private let output: ([UInt8]) throws -> Void
    private let encoder = JSONEncoder()
    /// The incoming webhooks of the partition that is being written.
    private var hooks: [ConversationID: [IncomingHook]] = [:]
    private var writtenUsers: Set<UserID> = []
    /// The number of lines of each kind.
    package private(set) var counts: [String: Int] = [:]

    /// Attachments that were left out because the cluster could not supply them.
    package private(set) var unreadable: Set<String> = []
    /// What the cluster itself has lost to damage, and so could not give.
    package private(set) var losses: [String] = []
    /// What a new cluster would lack after importing this export of a whole one.
    package private(set) var omissions: [String] = []

    /// - Parameter filesDirectory: where to save attachments, if at all.
    package init(
        from client: DataClient, withPasswords: Bool = false, filesDirectory: String? = nil,
        output: @escaping ([UInt8]) throws -> Void
    ) {
        self.client = client
        self.withPasswords = withPasswords
        self.filesDirectory = filesDirectory
        self.output = output
        encoder.keyEncodingStrategy = .convertToSnakeCase
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    }

    package mutating func write(_ scope: Scope) async throws {
        let partitions = try await client.begin("export of \(scope)").partitionIDs
        try await client.requireUpgraded()
        switch scope {
        case .cluster:
            noteOmissions()
            for partition in partitions { try await writeAccounts(of: partition) }
            try await writeTeamAndInvites()
            for partition in partitions {
                let read = IncomingHooksRead(of: nil, for: ChangeMembersCommand.theOperator)
                hooks = Dictionary(grouping: try await client.ask(read, of: partition), by: \.conversation)
                try await write(conversations(in: partition), for: nil)
            }
        case .user(let user):
            guard let account = try await client.ask(AccountRead(user)) else {
                throw NodeRunError(.noInput, "there is no such user")
            }
            try await write(account)
            for partition in partitions {
                try await write(conversations(of: user, in: partition), for: user)
            }
        case .conversation(let id):
            try await write(id, for: nil)
            if counts.isEmpty { throw NodeRunError(.noInput, "there is no conversation \(id)") }
        }
        losses = try await client.losses()
        if case .conversation(let id) = scope { losses.removeAll { !$0.contains("\(id)") } }
    }

    private mutating func noteOmissions() {
        if filesDirectory == nil { omissions.append("attachments and photos (add --files)") }
        if !withPasswords { omissions.append("passwords, second factors and agents' tokens (add --passwords)") }
        omissions += [
            "logins", "devices", "push subscriptions", "API keys", "setup and reset links", "reports",
            "past changes of members and names",
        ]
    }

    // MARK: Users

    private mutating func writeAccounts(of partition: PartitionID) async throws {
        var page: [AccountRecord] = []
        repeat {
            page = try await client.ask(AccountsRead(after: page.last?.user, limit: 250), of: partition)
            // A list of accounts lacks their tokens.
            let whole: [AccountRecord?] = withPasswords ? try await client.accounts(of: page.map(\.user)) : page
            for (listed, account) in zip(page, whole) { try await write(account ?? listed) }
        } while !page.isEmpty
    }

    private mutating func write(_ account: AccountRecord) async throws {
        writtenUsers.insert(account.user)
        var line = UserLine(account, withPassword: withPasswords)
        line.avatarFile = try await savePhoto(account.profile.avatar)
        let tokens: [AgentToken] = account.agentTokens(validAt: Date().microseconds)
        if withPasswords, !tokens.isEmpty { line.agentTokens = tokens.map(AgentTokenItem.init) }
        try write(line: line)
    }

    /// Every member and sender gets a line with their name, before their id is used.
    private mutating func introduce(_ user: UserID) async throws {
        guard writtenUsers.insert(user).inserted, let account = try await client.ask(AccountRead(user)) else { return }
        var line = UserLine(naming: account)
        line.avatarFile = try await savePhoto(account.profile.avatar)
        try write(line: line)
    }

    // MARK: Signing up

    /// Leaves out the setup link, and the ids of deleted groups, which anybody could take in another cluster.
    private mutating func writeTeamAndInvites() async throws {
        let team: Team? = try await client.ask(TeamRead())
        let invites = try await client.ask(InvitesRead(of: nil, for: ChangeMembersCommand.theOperator))
        let named = Set(invites.flatMap(\.groups)).union(team?.defaultGroups.map(\.id) ?? [])
        var deleted: Set<ConversationID> = []
        for id in named where try await isDeleted(id) { deleted.insert(id) }
        if var team {
            team.defaultGroups.removeAll { deleted.contains($0.id) }
            try write(line: TeamLine(team))
        }
        for var invite in invites where invite.grant != .admin {
            // A guest invite ends with the last of its groups.
            if invite.grant == .guest, !invite.groups.isEmpty, deleted.isSuperset(of: invite.groups) { continue }
            invite.groups.removeAll(where: deleted.contains)
            try write(line: InviteLine(invite))
        }
    }

    // MARK: Conversations

    private func isDeleted(_ id: ConversationID) async throws -> Bool {
        try await client.ask(ArchivedAccessRead(of: id)).isOfDeletedGroup
    }

    private func conversations(in partition: PartitionID) async throws -> [ConversationID] {
        var (found, page) = ([ConversationID](), [ConversationID]())
        repeat {
            page = try await client.ask(ConversationIDsRead(after: page.last), of: partition)
            found += page
        } while !page.isEmpty
        return found
    }

    private func conversations(of user: UserID, in partition: PartitionID) async throws -> [ConversationID] {
        var (found, page) = (Set<ConversationID>(), [ConversationID]())
        repeat {
            page = try await client.ask(ReadableConversationsRead(of: user, from: page.last), of: partition)
            found.formUnion(page)
        } while page.count == ReadableConversationsRead.limit
        return found.sorted()
    }

    private mutating func write(_ ids: [ConversationID], for reader: UserID?) async throws {
        for batch in ids.chunks(of: Self.conversationsAtOnce) {
            try await readAhead(batch, for: reader)
            for id in batch { try await write(id, for: reader) }
            client.forgetResultsAhead()
        }
    }

    /// Makes the reads that every conversation needs for all of these at once, so that a small one takes no request of
    /// its own.
    private func readAhead(_ ids: [ConversationID], for reader: UserID?) async throws {
        try await client.readAhead(ids.map { ArchivedConversationRead($0, after: nil) })
        try await client.readAhead(ids.filter { !$0.isDerived }.map { ArchivedAccessRead(of: $0) })
        let follows = try await client.readAhead(ids.map { ArchivedFollowsRead(of: $0, for: reader, after: nil) })
        let withThreads: [ConversationID] = zip(ids, follows).filter { !$1.isEmpty }.map(\.0)
        try await client.readAhead(withThreads.map { ArchivedSightingsRead(of: $0, for: reader, after: nil) })
        try await client.readAhead(ids.map { ScheduledRead(of: reader, in: $0) })
        let pages = try await client.readAhead(ids.map { ArchivedMessagesRead(of: $0, for: reader, after: 0) })
        try await client.readAhead(
            pages.compactMap(\.last?.message).map {
                ArchivedMessagesRead(of: $0.conversation, for: reader, after: $0.seq)
            })
    }

    private mutating func write(_ id: ConversationID, for reader: UserID?) async throws {
        guard var conversation = try await client.ask(ArchivedConversationRead(id, after: nil)) else { return }
        var members = conversation.members
        // An unfinished import left it. Nobody can read it, and it would make the file invalid.
        if members.isEmpty { return }
        if !members.contains(where: \.isCurrent), try await isDeleted(id) { return }
        while members.count == ArchivedConversationRead.limit {
            members = try await client.ask(ArchivedConversationRead(id, after: members.last?.user))?.members ?? []
            conversation.members += members
        }
        // A former member does not learn what has become of the conversation.
        let isCurrent = reader == nil || conversation.members.contains { $0.user == reader && $0.isCurrent }
        if !isCurrent {
            (conversation.name, conversation.avatar, conversation.description, conversation.ttl) = (nil, nil, nil, 0)
        }
        var line = ConversationLine(conversation)
        if isCurrent, !conversation.isDirect {
            let access = try await client.ask(ArchivedAccessRead(of: id))
            line.add(reader == nil ? access : ArchivedAccess(of: id, rules: access.rules))
        }
        line.avatarFile = try await savePhoto(conversation.avatar)
        line.add(hooks[id] ?? [])
        try write(line: line)
        var extended: [[UserID: JSONText]] = []
        for part in lineExtensions {
            let users: [UserID] = reader.map { [$0] } ?? conversation.members.map(\.user)
            extended.append(try await part.fields(ofMembers: users, in: id, from: client))
        }
        let scheduled = try await client.scheduledMessages(in: id, of: reader)
        extended.append(scheduled.mapValues { own in .object { $0.field("scheduled", own) } })
        try await save(scheduled.values.joined().flatMap { $0.send.details?.attachments ?? [] }.map(\.file))
        for member in conversation.members {
            let isOwn = reader == nil || member.user == reader
            guard isOwn || isCurrent && member.isCurrent else { continue }
            try await introduce(member.user)
            try write(
                line: isOwn ? MemberLine(member, of: conversation) : MemberLine(naming: member, of: conversation),
                and: extended.compactMap { $0[member.user] })
        }
        var page: [ArchivedMessage] = []
        repeat {
            page = try await client.ask(ArchivedMessagesRead(of: id, for: reader, after: page.last?.message.seq ?? 0))
            for item in page { try await write(item, for: reader) }
        } while !page.isEmpty
    }

    private mutating func write(_ item: ArchivedMessage, for reader: UserID?) async throws {
        try await introduce(item.message.sender)
        var object = Array(JSONText { $0.value(item.message) }.bytes.readableBytesView)
        if !item.reactions.isEmpty {
            let reactions = item.reactions.map { MessageLine.Reaction(userId: $0.user.description, emoji: $0.emoji) }
            let field = Data(#","reactions_by_user":"#.utf8) + (try encoder.encode(reactions))
            object.insert(contentsOf: field, at: object.count - 1)
        }
        var extended: [JSONText] = []
        for part in lineExtensions where item.message.details?.extensions.isEmpty == false {
            if let more = try await part.fields(of: item.message, for: reader, from: client) { extended.append(more) }
        }
        try write(MessageLine.record, object, and: extended)
        try await save(Array(item.message.usedFiles))
    }

    // MARK: Files

    private mutating func savePhoto(_ avatar: String?) async throws -> MessageLine.File? {
        guard filesDirectory != nil, let file = FileID(avatar: avatar) else { return nil }
        try await save([file])
        return try await client.photo(of: avatar)
    }

    private mutating func save(_ files: [FileID]) async throws {
        guard let filesDirectory else { return }
        for archive in blobArchives {
            try await archive.export(files, from: client, to: filesDirectory, unreadable: &unreadable)
        }
    }

    // MARK: Lines

    private mutating func write<Line: ExportLine>(line: Line, and others: [JSONText] = []) throws {
        try write(Line.record, Array(encoder.encode(line)), and: others)
    }

    /// - Parameter others: objects whose fields are added to the line.
    private mutating func write(_ record: String, _ object: [UInt8], and others: [JSONText]) throws {
        counts[record, default: 0] += 1
        var line: [UInt8] = Array(#"{"record":"\#(record)""#.utf8)
        for part in [object] + others.map({ Array($0.bytes.readableBytesView) }) {
            line.append(UInt8(ascii: ","))
            line += part.dropFirst().dropLast()
        }
        // Content is stored as it was sent, which may be with line breaks between its values.
        try output(line.map { $0 == 0x0a || $0 == 0x0d ? 0x20 : $0 } + "}\n".utf8)
    }
}
