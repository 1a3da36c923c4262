internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Joins a user who already has an account to the conversations of a valid invite link. If the user is refused, the
/// error says why, and none of the invite's limited uses is spent.
struct InviteFollower {
    private enum Link {
        /// The time of the invite's creation is nil if it is unknown or has expired.
        case group(ConversationID, InviteID, createdAt: Int64?)
        case team(SignUpInvite)
    }

    private let link: Link
    private let user: UserID
    private let node: any NodeService

    /// - Throws: 404 if the code is wrong, or its invite is no longer valid.
    init(_ code: InviteCode, for user: UserID, at node: any NodeService) async throws {
        self.user = user
        self.node = node
        guard let conversation = code.conversation else {
            link = .team(try await SignUpInvite(code.id, for: user, at: node))
            return
        }
        let invite = try await node.backedInvite(code.id, to: conversation)
        link = .group(conversation, code.id, createdAt: invite?.createdAt)
    }

    private var isForSetup: Bool { if case .team(let invite) = link { invite.grant == .admin } else { false } }

    /// Follows the invite link that came with a registration or a single sign-on. The user is signed in even if
    /// following the link fails.
    /// - Returns: the reason why the link was not followed. It is nil after a success, and also for a code that is
    ///   wrong or no longer valid.
    static func refusal(ofFollowing code: InviteCode, as account: AccountRecord, at node: any NodeService) async
        -> Problem?
    {
        var isValid = false
        do {
            _ = try await node.ask(InviteRead(code.id, to: code.conversation, for: account.user))
            let follower = try await InviteFollower(code, for: account.user, at: node)
            isValid = true
            // Guests cannot follow invite links, but opening the link with which they signed up again is no error.
            if account.isGuest { return try await follower.isInAllGroups() ? nil : .closedToGuests }
            if follower.isForSetup {
                try await node.makeAdmin(account, by: code)
            } else {
                _ = try await follower.follow()
            }
            return nil
        } catch {
            let problem = error as? Problem ?? Problem(Rejection.unavailable)
            return isValid || problem.status != .notFound ? problem : nil
        }
    }

    /// Joins the link's conversations. Returns the first of them that the user is a member of afterwards.
    func follow() async throws -> ConversationID {
        switch link {
        case .group(let conversation, let invite, let createdAt):
            if let createdAt {
                // A member proposes nothing, or a stream of requests would undo their removal the moment it came.
                guard try await memberships(among: [conversation]).isEmpty else { return conversation }
                if try await wasRemoved(from: conversation, since: createdAt) { throw Problem.removedSince }
            }
            try await node.join(JoinCommand(conversation, as: user, by: invite))
            return conversation
        case .team(let invite):
            guard invite.grant == nil, let groups = invite.listings, let first = groups.first else {
                throw Problem(
                    .notFound, "unknown_invite", "this invite only creates an account, and you have one already")
            }
            let own = try await memberships(among: groups.map(\.id))
            var admitting: [ConversationID] = []
            for group in groups where !own.contains(group.id) {
                if try await refusal(by: group, of: invite) == nil { admitting.append(group.id) }
            }
            if !admitting.isEmpty { try await node.apply(UseSignUpInviteCommand(invite.id, for: user)) }
            for group in admitting { try await node.readmit(user, to: group) }
            if let joined = groups.first(where: { own.contains($0.id) || admitting.contains($0.id) }) {
                return joined.id
            }
            throw try await refusal(by: first, of: invite) ?? Problem(Rejection.unavailable)
        }
    }

    private func isInAllGroups() async throws -> Bool {
        let groups: [ConversationID] =
            switch link {
            case .group(let conversation, _, _): [conversation]
            case .team(let invite): invite.listings?.map(\.id) ?? []
            }
        let own = try await memberships(among: groups)
        return !own.isEmpty && own.count == groups.count
    }

    private func memberships(among groups: [ConversationID]) async throws -> [ConversationID] {
        try await node.byPartition(groups, of: \.uuid) { [node, user] in
            try await node.ask(ConversationsRead($0, for: user), of: $1).map(\.id)
        }
    }

    /// Returns why the group would refuse the user, or nil if it would admit them. The caller checks this before it
    /// spends a use of the invite, because uses are counted in another partition than the group's.
    private func refusal(by group: Listing, of invite: SignUpInvite) async throws -> Problem? {
        let restrictions = try await node.ask(ArchivedAccessRead(of: group.id)).restrictions
        if restrictions.contains(where: { $0.user == user && $0.isBanned }) { return .bannedFromJoining }
        if try await wasRemoved(from: group.id, since: invite.createdAt) { return .removedSince }
        return group.memberCount < node.configuration.limits.maxMembers ? nil : .fullGroup
    }

    /// Returns whether the user has been removed from the group, or from the team, since a link was made.
    private func wasRemoved(from group: ConversationID, since time: Int64) async throws -> Bool {
        guard await node.isUpgraded() else { return false }
        let departure = try await node.ask(DepartureRead(of: user, from: group))
        guard let departure else { return false }
        if !departure.isOwnWish { return time <= departure.time }
        // Somebody who is removed from the team leaves their groups as if by their own wish.
        return try await time <= node.ask(AccountRead(user))?.security.invitesEndedAt ?? .min
    }
}

extension NodeService {
    /// Makes somebody who has an account an admin, by the link that setting up the team has made.
    /// - Throws: 404 if the code is not that of a valid setup link.
    func makeAdmin(_ account: AccountRecord, by code: InviteCode) async throws {
        // A used link still admits its user, so that a request can be repeated. That must not undo a demotion.
        let invite = try await SignUpInvite(code.id, for: account.security.wasAdmin ? nil : account.user, at: self)
        guard invite.grant == .admin else {
            throw Problem(.notFound, "unknown_invite", "this is not the link that roost team setup has printed")
        }
        try await invite.use(for: account, at: self)
        try await apply(SetRoleCommand(account.user, .admin), explaining: [.conflict: .guestAsAdmin])
    }

    func join(_ command: JoinCommand) async throws {
        try await apply(command, explaining: [.banned: .bannedFromJoining, .limitExceeded: .fullGroup])
    }
}

extension Problem {
    fileprivate static let bannedFromJoining = Problem(
        .forbidden, "not_allowed", "you are banned from this conversation")
    fileprivate static let removedSince = Problem(
        .forbidden, "removed_since",
        "you were removed from this conversation after the link was made: ask for a new one")
    fileprivate static let fullGroup = Problem.limitExceeded(
        "the conversation is full (limits.max_members), or you have joined it 128 times")
}

extension JSONText {
    mutating func inviteRefusal(_ problem: Problem?) {
        guard let problem else { return }
        object("invite_refused") {
            $0.field("code", problem.code)
            $0.field("detail", problem.detail)
        }
    }
}
