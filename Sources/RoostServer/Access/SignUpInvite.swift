internal import NIOHTTP1
package import RoostChat
package import RoostCore
package import RoostModel
package import RoostNode
internal import RoostProtocol

/// An invite to sign up that was valid a moment ago, and the groups that it leads into.
package struct SignUpInvite: Sendable {
    package let id: InviteID
    package let grant: Invite.Grant?
    /// It is nil for an operator's invite, which does not show its groups.
    package let listings: [Listing]?
    let groups: [ConversationID]
    /// Whether the sign-up fails without it.
    private var isRequired: Bool = true

    /// Uses nothing up. What a user has made counts only as far as they could still make it.
    /// - Throws: 404 if the invite does not admit the user, 503.
    package init(_ id: InviteID, for user: UserID?, at node: any NodeService) async throws {
        _ = try await node.ask(InviteRead(id, to: nil, for: user))
        guard let invite = try await node.backedInvite(id, to: nil) else { throw Problem(.inviteEnded) }
        self.id = id
        grant = invite.grant
        guard let sponsor = invite.sponsor else {
            groups = invite.groups
            listings = nil
            return
        }
        let open = try await node.listings(of: invite.groups.map { SponsoredGroup($0, by: sponsor) })
        // A guest would find nothing at all.
        if grant == .guest, open.isEmpty, !invite.groups.isEmpty { throw Problem(.inviteEnded) }
        groups = open.map(\.id)
        listings = open
    }

    /// Returns the invite of a request that may also come without one. A wrong or ended code is ignored, unless it was made
    /// for a guest or an admin.
    /// - Parameter isRequired: whether the sign-up depends on it. Otherwise it counts only if it leads into groups or grants
    ///   something.
    package static func offered(in request: Request, for user: UserID?, isRequired: Bool, at node: any NodeService)
        async throws -> SignUpInvite?
    {
        guard let code = request.offeredInvite, code.conversation == nil else { return nil }
        if code.hasGrant { return try await SignUpInvite(code.id, for: user, at: node) }
        do {
            var invite = try await SignUpInvite(code.id, for: user, at: node)
            invite.isRequired = isRequired
            return invite.groups.isEmpty && !isRequired ? nil : invite
        } catch let problem as Problem where problem.status == .notFound {
            return nil
        }
    }

    /// Call this before the account is stored.
    /// - Returns: nil if somebody else has just used it up, and the sign-up goes on without it.
    func use(for account: AccountRecord, at node: any NodeService) async throws(Problem) -> SignUpInvite? {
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
    /// The result is nil for an invite that is unknown or has expired.
    /// - Throws: 404 if its maker could not make it any more.
    @discardableResult
    package func backedInvite(_ id: InviteID, to conversation: ConversationID?) async throws -> Invite? {
        let unknown = Problem(.unknownInvite)
        let all = try await ask(
            InvitesRead(of: conversation, for: ChangeMembersCommand.theOperator),
            explaining: [.unknownConversation: unknown, .notMember: unknown, .notAllowed: unknown])
        guard let invite = all.first(where: { $0.id == id }) else { return nil }
        // An import may have left the maker out.
        guard let sponsor = invite.sponsor, let maker = try await ask(AccountRead(sponsor)) else { return invite }
        guard maker.backs(invite), conversation == nil ? try await team()?.letsInvite(maker) == true : true else {
            throw Problem(
                .notFound, "unknown_invite", "whoever made this invite may no longer invite: ask for a new one")
        }
        return invite
    }
}
