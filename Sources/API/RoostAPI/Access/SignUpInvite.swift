internal import NIOHTTP1
package import RoostChat
package import RoostCore
package import RoostHTTPServer
package import RoostModel
package import RoostNode
internal import RoostProtocol

/// An invite to sign up that was valid a moment ago, and the groups that it leads into.
package struct SignUpInvite: Sendable {
    package let id: InviteID
    package let grant: Invite.Grant?
    /// When the invite was made, in microseconds since 1970.
    package let createdAt: Int64
    /// The descriptions of the invite's groups that its holder is shown. It is nil for an operator's invite, which does
    /// not show its groups.
    package let listings: [Listing]?
    let groups: [ConversationID]
    /// Whether the sign-up fails if the invite turns out to be used up.
    private var isRequired: Bool = true

    /// Looks up and checks an invite without spending one of its uses. An invite by a user leads only into those groups
    /// to which that user may still add people.
    /// - Throws: 404 if the invite does not admit the user, or 503 if a partition is unavailable.
    package init(_ id: InviteID, for user: UserID?, at node: any NodeService) async throws(Problem) {
        _ = try await node.ask(InviteRead(id, to: nil, for: user))
        guard let invite = try await node.backedInvite(id, to: nil) else { throw Problem(.inviteEnded) }
        self.id = id
        grant = invite.grant
        createdAt = invite.createdAt
        guard let sponsor = invite.sponsor else {
            groups = invite.groups
            listings = nil
            return
        }
        let open = try await node.listings(of: invite.groups.map { SponsoredGroup($0, by: sponsor) })
        // An invite for guests ends when none of its groups is left, because a guest without a group could see nothing.
        if grant == .guest, open.isEmpty, !invite.groups.isEmpty { throw Problem(.inviteEnded) }
        groups = open.map(\.id)
        listings = open
    }

    /// Returns the invite to sign up that came with a request, if any. A code that is wrong or no longer valid is
    /// ignored, unless it was made for a guest or an admin.
    /// - Parameter isRequired: whether signing up needs an invite. If not, the invite is returned only if it leads into
    ///   groups, or makes its user a guest or an admin.
    package static func offered(_ code: InviteCode?, for user: UserID?, isRequired: Bool, at node: any NodeService)
        async throws(Problem) -> SignUpInvite?
    {
        guard let code, code.conversation == nil else { return nil }
        if code.hasGrant { return try await SignUpInvite(code.id, for: user, at: node) }
        do {
            var invite = try await SignUpInvite(code.id, for: user, at: node)
            invite.isRequired = isRequired
            return invite.groups.isEmpty && !isRequired ? nil : invite
        } catch {
            guard error.status == .notFound else { throw error }
            return nil
        }
    }

    /// Spends one use of the invite on the account. Call this method before the account is stored.
    /// - Returns: the invite, or nil if somebody else has just used it up and the sign-up can go on without it.
    @discardableResult
    package func use(for account: AccountRecord, at node: any NodeService) async throws(Problem) -> SignUpInvite? {
        do {
            try await node.apply(UseSignUpInviteCommand(id, for: account.user))
        } catch {
            if isRequired || error.status != .notFound { throw error }
            return nil
        }
        return self
    }
}

extension NodeService {
    /// Returns the invite after checking that its creator may still invite people. Returns nil for an invite that is
    /// unknown or has expired.
    /// - Throws: 404 if the invite's creator may no longer invite people, and 403 for a group's during a rehearsal.
    @discardableResult
    package func backedInvite(_ id: InviteID, to conversation: ConversationID?) async throws(Problem) -> Invite? {
        let unknown = Problem(.unknownInvite)
        let all = try await ask(
            InvitesRead(of: conversation, for: ChangeMembersCommand.theOperator),
            explaining: [.unknownConversation: unknown, .notMember: unknown, .notAllowed: unknown])
        guard let invite = all.first(where: { $0.id == id }) else { return nil }
        if conversation != nil, await isRehearsal() { throw .rehearsal(refusing: "the invite links of groups") }
        // An imported invite may name a creator whose account was not imported. Such an invite stays valid.
        guard let sponsor = invite.sponsor, let maker = try await ask(AccountRead(sponsor)) else { return invite }
        guard maker.backs(invite), conversation == nil ? try await team()?.letsInvite(maker) == true : true else {
            throw Problem(
                .notFound, "unknown_invite", "whoever made this invite may no longer invite: ask for a new one")
        }
        return invite
    }
}
