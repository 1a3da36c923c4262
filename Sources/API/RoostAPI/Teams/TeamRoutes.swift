internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let teams = ServerFeature(parts: [
        TeamRoutes.self, TeamPeopleRoutes.self, RemovalRoutes.self, OwnerlessRoutes.self,
    ])
}

/// Routes with which an operator sets the team up, and its admins change its settings.
struct TeamRoutes: FeaturePart {
    private static let setupLinkMicroseconds: Int64 = 86_400_000_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/team", .user, .plain, services.forTeam { try await show($1.team) })
        table.put("/api/team", .user, .plain, services.forTeam { try await change($0, by: $1) })
        table.post("/admin/team", .admin) { try await setUp($0) }
        table.get("/admin/team", .admin) { _ in
            let team = try await node.team()
            return .object {
                $0.field("team", team?.nameAndLogo)
                $0.field("registration", node.configuration.auth.isRegistrationOpen(with: team) ? "open" : "closed")
            }
        }
    }

    private func setUp(_ request: Request) async throws -> Response {
        let body = try request.json()
        let former = try await node.team()
        guard let name = try name(in: body) ?? former?.name else { throw Problem.missing("name") }
        let admin = try await firstAdmin(in: body)
        // The admins are read before the setup link is stored. If the read failed afterwards, the link's code would
        // never be shown.
        let admins = Set(try await node.admins().map(\.username) + (admin.map { [$0.username] } ?? []))
        let code = admin == nil ? InviteCode(granting: .admin) : nil
        let now = node.wall()
        var link = code.map {
            Invite(id: $0.id, createdAt: now, expiresAt: now + Self.setupLinkMicroseconds, maxUses: 1)
        }
        link?.grant = .admin
        request.audit.set(admin.map { "admin=\($0.username)" } ?? "setup link")
        try await node.apply(SetUpTeamCommand(name: name, link: link))
        if let admin {
            try await node.apply(SetRoleCommand(admin.user, .admin), explaining: [.conflict: .guestAsAdmin])
            services.gate.forget(admin.user)
        }
        return .secret {
            $0.field("name", name)
            $0.field("code", code?.text)
            $0.field("expires_at", microseconds: link?.expiresAt)
            $0.field("admins", admins.sorted())
        }
    }

    private func firstAdmin(in body: JSONBody) async throws -> AccountRecord? {
        guard let username: String = try body.optional("username") else {
            if node.configuration.auth.issuers.allSatisfy({ $0.login == nil }) {
                try services.accounts.requirePasswords()
            }
            return nil
        }
        guard let user = UsernameRules.userID(named: username), let account = try await node.account(behind: user),
            !account.isDeleted
        else { throw Problem(.notFound, "unknown_user", "username: there is no such user. Leave it out to get a link") }
        guard !account.disabled, !account.isGuest else {
            throw Problem.conflict("username: this account is disabled, or a guest's")
        }
        return account
    }

    private func show(_ team: Team) async throws -> Response {
        let groups = try await node.defaultGroups(of: team).map(\.id)
        let lapsed = try await concurrently(team.defaultGroups.filter { !groups.contains($0.id) }) { [node] in
            try await node.ask(ConversationRead($0.id, for: nil))
        }
        return .object {
            $0.field("name", team.name)
            $0.field("logo", team.logo)
            $0.field("registration", node.configuration.auth.isRegistrationOpen(with: team) ? "open" : "closed")
            if !node.configuration.auth.isRegistrationOpen { $0.field("registration_locked", true) }
            $0.field("members_invite", team.membersInvite)
            $0.field("members_erase", team.membersErase)
            $0.field("default_groups", groups)
            $0.objects("lapsed_default_groups", lapsed.compactMap(\.self).filter { $0.memberCount > 0 }) {
                $0.field("id", $1.id)
                $0.field("name", $1.name)
            }
            $0.field("require_totp", team.requiresFactor)
            $0.field("sign_on_needs_invite", team.signOnNeedsInvite)
        }
    }

    private func change(_ request: Request, by caller: TeamCaller) async throws -> Response {
        let body = try request.json()
        var change = ChangeTeamCommand.nothing
        change.name = try name(in: body)
        change.logo = try logo(in: body)
        change.isRegistrationOpen = try isOpen(in: body)
        change.membersInvite = try body.optional("members_invite")
        change.requiresFactor = try body.optional("require_totp")
        // An unchanged value is left out of the command, because a command that sets one of the next two fields works
        // only once all nodes are upgraded.
        if let needsInvite: Bool = try body.optional("sign_on_needs_invite"),
            needsInvite != caller.team.signOnNeedsInvite
        {
            change.signOnNeedsInvite = needsInvite
        }
        if let mayErase: Bool = try body.optional("members_erase"), mayErase != caller.team.membersErase {
            change.membersErase = mayErase
        }
        if let written: [String] = try body.optional("default_groups") {
            let wanted: [ConversationID] = try ids(written, "default_groups", atMost: Invite.maxGroups)
            let working = try await node.defaultGroups(of: caller.team).filter { wanted.contains($0.id) }
            let added = wanted.filter { !working.map(\.id).contains($0) }.map {
                SponsoredGroup($0, by: caller.account.user)
            }
            try await node.require(added, as: "default_groups")
            change.defaultGroups = working + added
        }
        request.audit.set(change.summary)
        try await node.apply(change)
        return try await show(node.ask(TeamRead()) ?? caller.team)
    }

    private func name(in body: JSONBody) throws -> String? {
        guard body.has("name") else { return nil }
        guard let name = Team.cleaned(name: try body.required("name")) else { throw Problem.invalid(Team.nameRule) }
        return name
    }

    private func logo(in body: JSONBody) throws -> String?? {
        let logo: String?? = try body.changed("logo")
        if case let text?? = logo, !Team.isLogo(text) { throw Problem.invalid(Team.logoRule) }
        return logo
    }

    private func isOpen(in body: JSONBody) throws -> Bool? {
        guard let wanted: String = try body.optional("registration") else { return nil }
        guard ["open", "closed"].contains(wanted) else { throw Problem.invalid("registration must be open or closed") }
        guard wanted == "closed" || node.configuration.auth.isRegistrationOpen else {
            throw Problem.conflict("registration is closed in cluster.json, which only an operator can change")
        }
        return wanted == "open"
    }
}

extension Team {
    /// The team's name and logo, which are public.
    var nameAndLogo: JSONText {
        .object {
            $0.field("name", name)
            $0.field("logo", logo)
        }
    }
}

extension ChangeTeamCommand {
    /// A description of the change for the audit log.
    fileprivate var summary: String {
        let parts: [String?] = [
            isRegistrationOpen.map { $0 ? "registration=open" : "registration=closed" },
            membersInvite.map { "members_invite=\($0)" }, requiresFactor.map { "require_totp=\($0)" },
            signOnNeedsInvite.map { "sign_on_needs_invite=\($0)" }, membersErase.map { "members_erase=\($0)" },
            defaultGroups.map { "default_groups=" + $0.map(\.id.description).joined(separator: ",") },
            logo.map { _ in "logo" }, name.map { "name=\($0)" },
        ]
        return parts.compactMap(\.self).joined(separator: " ")
    }
}
