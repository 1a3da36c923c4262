internal import NIOConcurrencyHelpers
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
package import RoostModel
internal import RoostSystem

/// `roost import`: adds what a running cluster lacks. The same file always leads to the same commands, and each of them
/// takes effect once, so an import can be repeated.
package struct Import: Sendable {
    struct Cluster: Decodable {
        var partitions: UInt16
        var maxMembers: Int
        var issuers: [String]
        var retentionSeconds: Int64
    }

    /// Whether the file is a whole export, or one of several that were made from another product's.
    package enum Role: Sendable {
        case whole
        /// Its conversations go on in the next, and get no members yet.
        case earlierPart
        /// Members have read all of it, even those that the conversation had before.
        case lastPart
    }

    /// How a conversation of the file goes on from the one that the cluster has. Times are microseconds since 1970.
    package struct Continuation: Sendable {
        var lastEvent: Int64
        /// Messages from this time on are put after the last event, even if they are older than that.
        package var start: Int64
        /// The seqs of the messages that the cluster has, by their seqs in the file. These are not sent again. A
        /// negative seq in the file names a message that the file lacks: -7 is the one with the cluster's seq 7.
        package var seqs: [UInt64: UInt64] = [:]
        /// The cluster's seqs of originals that the file lacks, by the seqs of their replies in the file.
        package var originals: [UInt64: UInt64] = [:]
        /// The members who have read everything so far. The new messages count as read for them too.
        package var readers: [UserID] = []

        package init(lastEvent: Int64, start: Int64) { (self.lastEvent, self.start) = (lastEvent, start) }
    }

    /// The conversations that the cluster has already, by their ids in the file.
    package var continuations: [ConversationID: Continuation] = [:]
    /// A later edit is dated at its conversation's last message, so that a later import can add messages before its time.
    package var latestEdit: Int64 = .max
    /// The time that the earlier parts have reached in a continued conversation, by its id in the file.
    let times: NIOLockedValueBox<[ConversationID: Int64]>
    /// The departures and returns of members, by the ids of their conversations in the file. All parts share them.
    let moves: NIOLockedValueBox<[ConversationID: MemberMoves]>
    let client: DataClient
    let role: Role
    /// The last event so far of a conversation that this import has made, and that has no members yet.
    let ends: NIOLockedValueBox<[ConversationID: (seq: UInt64, time: Int64)]>
    let file: ImportFile
    private let notes = NIOLockedValueBox(ImportReport())
    /// The users who are guests in the cluster, whatever the file says of them.
    private let guests: NIOLockedValueBox<Set<UserID>> = NIOLockedValueBox([])

    /// - Parameter moves: counts only for the first part, from which the others take them over.
    package init(
        _ file: ImportFile, to client: DataClient, as role: Role = .whole, after earlier: Import? = nil,
        moves: [ConversationID: MemberMoves] = [:]
    ) {
        self.role = role
        self.moves = earlier?.moves ?? NIOLockedValueBox(moves)
        ends = earlier?.ends ?? NIOLockedValueBox([:])
        times = earlier?.times ?? NIOLockedValueBox([:])
        self.file = file
        self.client = client
    }

    /// What depends on the cluster, and so is not in the file's own report.
    package var report: ImportReport { notes.withLockedValue { $0 } }

    /// Returns how many of the file's messages are in the cluster now, whether they were before or not.
    package func run() async throws -> Int {
        let cluster = try await client.begin("import", as: Cluster.self)
        try await client.requireUpgraded()
        let existing = try await checkUsers()
        let accounts = file.accounts.values.sorted { $0.mention.line < $1.mention.line }
        _ = try await concurrently(accounts.chunks(of: 100)) { try await add($0, existing: existing, to: cluster) }
        try await addTeam()
        let messages = try await addConversations(to: cluster)
        // After the accounts, whose names a newcomer could take. One that the cluster knows, even as revoked, stays as it is.
        for invites in file.signUpInvites.chunks(of: 100) {
            let commands = invites.map {
                ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, .create($0))
            }
            try await apply(commands.map { Command($0) }, allowing: [.conflict], "an invite to sign up")
        }
        return messages
    }

    /// Notes to oneself come last, because they can point to messages of the others. Returns the number of messages.
    private func addConversations(to cluster: Cluster) async throws -> Int {
        var (finished, count): ([ConversationID: ConversationImport], Int) = ([:], 0)
        for isNotes in [false, true] {
            let done = try await concurrently(file.conversations.filter { $0.isNotes == isNotes }) { [finished] in
                var conversation = ConversationImport(job: self, plan: try demotingGuests(in: $0), after: finished)
                let messages = try await conversation.run(in: cluster)
                return (conversation, messages)
            }
            for (conversation, messages) in done {
                finished[conversation.fileID] = conversation
                count += messages
            }
        }
        return count
    }

    private func demotingGuests(in plan: ConversationPlan) throws -> ConversationPlan {
        let known = guests.withLockedValue { $0 }
        guard !known.isEmpty, !plan.head.isDirect else { return plan }
        var plan = plan
        try notes.withLockedValue { try plan.settleOwner(passingOver: known, &$0) }
        return plan
    }

    /// Reads accounts of the cluster, and remembers which of them are guests'.
    func presentAccounts(of users: [UserID]) async throws -> [AccountRecord?] {
        let accounts = try await client.accounts(of: users)
        guests.withLockedValue { $0.formUnion(accounts.compactMap { $0?.isGuest == true ? $0?.user : nil }) }
        return accounts
    }

    /// An account that exists stays as it is.
    /// - Parameter existing: the users whom the cluster had when the file was checked against it.
    private func add(
        _ accounts: [(record: AccountRecord, mention: ImportFile.Mention)], existing: Set<UserID>, to cluster: Cluster
    ) async throws {
        try await apply(accounts.map { Command($0.record) }, allowing: [.conflict], "an account")
        for ((account, mention), present) in zip(accounts, try await presentAccounts(of: accounts.map(\.record.user))) {
            guard let present else { continue }
            let subject = "user \(ImportReport.quoted(mention.name))"
            guard existing.contains(present.user) || Likeness(of: present, to: account) == .same else {
                throw NodeRunError(
                    .cannotCreate, "somebody has just signed up as \(subject): run the import again, with --user")
            }
            if UserLine(present, withPassword: true) != UserLine(account, withPassword: true) {
                note(
                    .presentUsers, line: mention.line,
                    "\(subject) is merged with the cluster's \(ImportReport.quoted(present.username)), "
                        + "whose password and profile stay")
            }
            if account.isGuest, !present.isGuest {
                note(.roles, line: mention.line, "\(subject) exists, and does not become a guest")
            }
            if !account.agentTokens.allSatisfy(present.agentTokens.contains) {
                note(.presentUsers, line: mention.line, "\(subject) exists, so the tokens of their agents are left out")
            }
            try await addPhoto(present.profile.avatar, of: .user(present.user), by: present.user, line: mention.line)
            if let identity = present.signOn.linkedTo.flatMap(UsernameRules.userID(of:)) {
                try await apply([Command(IdentityLink(from: identity, to: present.user))], subject)
            }
            guard account.hidesReceipts, present.hidesReceipts else { continue }
            let partitions = (0..<cluster.partitions).map { PartitionID($0) }
            try await apply(partitions.map { Command(HideReceiptsCommand(account.user, true, in: $0)) }, subject)
        }
    }

    func note(_ topic: ImportReport.Topic, line: Int, _ text: String) {
        notes.withLockedValue { $0.note(topic, line: line, text) }
    }

    @discardableResult
    func apply(_ commands: [Command], allowing allowed: [Rejection] = [], _ subject: String) async throws
        -> [CommandResult]
    {
        let results = try await client.apply(commands)
        for case .rejected(let rejection) in results where !allowed.contains(rejection) {
            throw NodeRunError(.cannotCreate, "\(subject) was refused: \(Problem(rejection).detail)")
        }
        return results
    }
}
