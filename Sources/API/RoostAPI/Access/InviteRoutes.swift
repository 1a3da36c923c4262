internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let access = ServerFeature(parts: [InviteRoutes.self, InviteCodeRoutes.self, AccessRoutes.self])
}

/// Routes that create, list and revoke invite links. A conversation's owner and admins manage the invites to it.
/// Operators and the people of a team manage the invites to sign up.
struct InviteRoutes: FeaturePart {
    /// The allowed lifetimes of an invite, in seconds. The longest is a year.
    private static let lifetimes: ClosedRange<UInt32> = 1...31_622_400
    private static let uses: ClosedRange<UInt32> = 1...1_000_000
    /// The most invites to sign up that a member who is not an admin may have. The cluster's total is limited too, and
    /// members must leave room for the admins' invites.
    private static let maxOfMember: Int = 20

    let services: Services

    func add(to table: RouteTable) {
        let path = "/api/conversations/:id/invites"
        let admin = ChangeMembersCommand.theOperator
        table.post(path, .user) { request in
            try await services.managing(request) {
                try await create(request, to: request.id("id"), by: request.caller().user, with: $0)
            }
        }
        table.get(path, .user) {
            try await list(
                invites(to: $0.id("id"), for: $0.caller().user, with: services.rights(of: $0)), to: $0.id("id"))
        }
        table.delete(path + "/:invite", .user) { request in
            try await services.managing(request) {
                try await revoke(request, to: request.id("id"), by: request.caller().user, with: $0)
            }
        }
        table.get("/admin/group-invites", .admin) { try await listOfGroups($0) }
        table.delete("/admin/conversations/:id/invites/:invite", .admin) {
            try await revoke($0, to: $0.id("id"), by: admin)
        }
        table.post("/admin/invites", .admin) { try await create($0, to: nil, by: admin) }
        table.get("/admin/invites", .admin) { _ in try await list(invites(to: nil, for: admin), to: nil) }
        table.delete("/admin/invites/:invite", .admin) { try await revoke($0, to: nil, by: admin) }
        table.post(
            "/api/team/invites", .user, .plain,
            services.forTeam(isInviting: true) { request, caller in
                if caller.account.role != .admin,
                    try await invites(for: caller).count(where: { !$0.isUsedUp }) >= Self.maxOfMember
                {
                    throw Problem.limitExceeded("a member may have \(Self.maxOfMember) invites: revoke one first")
                }
                return try await create(request, to: nil, by: caller.account.user)
            })
        table.get(
            "/api/team/invites", .user, .plain,
            services.forTeam(isInviting: true) { try await list(invites(for: $1), to: nil) }
        )
        table.delete(
            "/api/team/invites/:invite", .user, .plain,
            services.forTeam(isInviting: true) { request, caller in
                guard try await invites(for: caller).map(\.id).contains(request.id("invite")) else {
                    throw Problem(.unknownInvite)
                }
                return try await revoke(request, to: nil, by: caller.account.user)
            })
    }

    private func create(
        _ request: Request, to conversation: ConversationID?, by user: UserID,
        with rights: OpenGroupRights = .membership
    ) async throws -> Response {
        let body = try request.json(mayBeEmpty: true)
        let grant: Invite.Grant? = try body.optional("guest") == true ? .guest : nil
        let code = conversation.map(InviteCode.init(to:)) ?? InviteCode(granting: grant)
        let now = node.wall()
        let lifetime = try body.optional("expires_in", in: Self.lifetimes)
        var invite = Invite(
            id: code.id, creator: user, createdAt: now, expiresAt: lifetime.map { now + Int64($0) * 1_000_000 },
            maxUses: try body.optional("max_uses", in: Self.uses))
        invite.grant = grant
        invite.groups = try await groups(body.optional("conversation_ids") ?? [], by: invite.sponsor)
        let listed = invite.groups.map(\.description).joined(separator: ",")
        request.audit.set(
            "invite=\(invite.id)" + (listed.isEmpty ? "" : " conversations=\(listed)")
                + (grant == nil ? "" : " guest=true"))
        try await node.apply(
            Command(ChangeInvitesCommand(of: conversation, by: user, .create(invite))).with(rights),
            explaining: [
                .limitExceeded: .limitExceeded(
                    "a group may have \(Invite.maxOfConversation) invites, and the cluster \(Invite.maxSignUps) to sign up: revoke one first"
                )
            ])
        return .secret {
            $0.fields(of: invite, to: conversation)
            $0.field("code", code.text)
        }
    }

    /// Parses and checks the groups that an invite to sign up leads into.
    /// - Parameter sponsor: the user who creates the invite, or nil for an operator.
    /// - Throws: 400 or 404 with the id of a conversation that nobody could join by the invite, or 503.
    private func groups(_ written: [String], by sponsor: UserID?) async throws -> [ConversationID] {
        let groups: [ConversationID] = try ids(written, "conversation_ids", atMost: Invite.maxGroups)
        if let direct = groups.first(where: \.isDerived) {
            throw Problem.invalid("conversation_ids may name only groups and channels, and \(direct) is neither")
        }
        if let sponsor {
            try await node.require(groups.map { SponsoredGroup($0, by: sponsor) }, as: "conversation_ids")
            return groups
        }
        let found: [ConversationSnapshot?] = try await concurrently(groups) { [node] in
            try await node.ask(ConversationRead($0, for: nil))
        }
        for (id, group) in zip(groups, found) where group?.memberCount ?? 0 == 0 {
            let why = group == nil ? "there is no conversation \(id)" : "everybody has left \(id)"
            throw Problem(.notFound, "unknown_conversation", "conversation_ids: \(why)")
        }
        return groups
    }

    /// Returns the invites, except for a team's setup link, which creates an admin. Invites by disabled users are
    /// included, because they can work again when the user is enabled, unless they are revoked.
    private func invites(to conversation: ConversationID?, for user: UserID, with rights: OpenGroupRights = .membership)
        async throws -> [Invite]
    {
        try await node.ask(InvitesRead(of: conversation, for: user).with(rights)).filter { $0.grant != .admin }
    }

    private func invites(for caller: TeamCaller) async throws -> [Invite] {
        let account = caller.account
        let own = try await invites(to: nil, for: account.user).filter {
            account.role == .admin || $0.creator == account.user
        }
        let groups = try await concurrently(Set(own.filter { $0.grant == .guest }.flatMap(\.groups)).sorted()) {
            [node] in
            try await node.ask(ConversationRead($0, for: nil))
        }
        // An invite for guests is no longer valid once all of its groups are empty.
        let deserted = Set(groups.compactMap { $0?.memberCount == 0 ? $0?.id : nil })
        return own.filter { $0.grant != .guest || $0.groups.isEmpty || !deserted.isSuperset(of: $0.groups) }
    }

    private func list(_ invites: [Invite], to conversation: ConversationID?) -> Response {
        Response.object { $0.objects("invites", invites) { $0.fields(of: $1, to: conversation) } }
            .withCredential()
    }

    /// Lists the valid invites of all groups, partition by partition. The cursor is the id of a page's last group.
    private func listOfGroups(_ request: Request) async throws -> Response {
        let count = node.configuration.partitions
        var after: ConversationID? = try request.query("cursor", as: ConversationID.self)
        var partition: Int = after.map { Int(PartitionID(of: $0.uuid, count: count).value) } ?? 0
        var groups: [GroupInvitesRead.Group] = []
        while partition < count, groups.count < ReadLimits.conversations {
            groups += try await node.ask(GroupInvitesRead(after: after), of: PartitionID(UInt16(partition)))
            after = nil
            partition += 1
        }
        let invites = groups.flatMap { group in group.invites.map { (invite: $0, group: group.listing) } }
        return .object {
            $0.objects("invites", invites) { json, item in
                json.fields(of: item.invite, to: item.group.id)
                json.field("conversation_id", item.group.id)
                json.field("conversation_name", item.group.name)
            }
            $0.field("next_cursor", groups.count < ReadLimits.conversations ? nil : groups.last?.listing.id)
        }
    }

    private func revoke(
        _ request: Request, to conversation: ConversationID?, by user: UserID,
        with rights: OpenGroupRights = .membership
    ) async throws -> Response {
        let command = try ChangeInvitesCommand(of: conversation, by: user, .revoke(request.id("invite")))
        try await node.apply(Command(command).with(rights))
        return .object { $0.field("status", "revoked") }
    }
}

extension JSONText {
    fileprivate mutating func fields(of invite: Invite, to conversation: ConversationID?) {
        field("id", invite.id)
        field("created_at", microseconds: invite.createdAt)
        field("expires_at", microseconds: invite.expiresAt)
        field("max_uses", invite.maxUses)
        field("uses", invite.uses)
        guard conversation == nil else { return }
        field("conversation_ids", invite.groups)
        field("guest", invite.grant == .guest)
        field("creator_id", invite.sponsor)
    }
}
