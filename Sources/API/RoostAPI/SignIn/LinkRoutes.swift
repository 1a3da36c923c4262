internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let links = ServerFeature(parts: [LinkRoutes.self], imports: { $0.as(IdentityLink.self) != nil })
}

/// Routes with which an operator decides which account the user of an identity provider signs in to, by linking their
/// identity (`issuer:subject`) to that account. Each request can be repeated after a failure.
struct LinkRoutes: FeaturePart {
    /// The numbers that are appended to the username of a readmitted person, as in `issuer:subject (2)`, because their
    /// deleted account keeps its name.
    private static let numbers: ClosedRange<Int> = 2...20

    let services: Services

    func add(to table: RouteTable) {
        table.put("/admin/users/:id/link", .admin) { try await link($0.user("id"), to: identity("to", in: $0)) }
        table.delete("/admin/users/:id/link", .admin) { request in
            try await unlink(node.livingAccount(request.user("id")))
            return .object { $0.field("status", "unlinked") }
        }
        table.post("/admin/readmissions", .admin) {
            try await readmit(identity("username", in: $0), isGuest: $0.json().optional("guest"))
        }
    }

    private typealias Identity = (name: String, id: UserID)

    private func identity(_ field: StaticString, in request: Request) throws -> Identity {
        let name: String = try request.json().required(field)
        let issuers = node.configuration.auth.issuers.map(\.name)
        guard let id = UsernameRules.userID(of: name), issuers.contains(where: { name.hasPrefix($0 + ":") }) else {
            throw Problem.invalid(
                "\(field) must be ISSUER:SUBJECT, and auth.issuers has "
                    + (issuers.isEmpty ? "no issuer yet" : "only " + issuers.joined(separator: ", ")))
        }
        request.audit.set("identity=\(id)")
        return (name, id)
    }

    private func link(_ user: UserID, to identity: Identity) async throws -> Response {
        let account = try await node.livingAccount(user)
        guard !account.isRemoved else {
            throw Problem.conflict("\(account.username) was removed from the team: enable the account first")
        }
        let other: AccountRecord? = try await node.account(behind: identity.id).flatMap {
            $0.user == user || $0.isDeleted ? nil : $0
        }
        if let other, other.user != identity.id {
            throw Problem(.conflict, "conflict", "\(identity.name) is linked to \(other.username): unlink that first")
        }
        if let former = account.signOn.linkedTo, former != identity.name {
            throw Problem(.conflict, "conflict", "\(account.username) is linked to \(former): unlink it first")
        }
        try await node.apply(IdentityLink(from: identity.id, to: user))
        try await node.apply(ChangeAccountCommand(user, .link(user == identity.id ? nil : identity.name)))
        if let other {
            if !other.disabled { try await node.apply(ChangeAccountCommand(other.user, .replaced)) }
            try await node.changeAccount(of: other.user, .disabled(true))
            if !other.disabled || other.signOn.isReplaced {
                try await node.setDirectChats(of: other.user, closed: true)
            }
        }
        for changed in [user, identity.id] { services.gate.forget(changed) }
        let groups = try await moveGroups(of: identity.id, to: account)
        return .object {
            $0.field("status", "linked")
            $0.field("user_id", user)
            $0.field("username", account.username)
            $0.field("disabled_user_id", other?.user)
            $0.field("groups_moved", groups.count { $0.failure == nil })
            $0.objects("groups_not_moved", groups.filter { $0.failure != nil }) { json, group in
                json.field("id", group.id)
                json.field("name", group.name)
                json.field("reason", group.failure)
            }
        }
    }

    /// Moves the groups of the identity's own account, which the link has replaced, to the linked account. An account
    /// that was disabled before the link keeps its groups, because it may have belonged to somebody else.
    private func moveGroups(of identity: UserID, to account: AccountRecord) async throws -> [GroupMove.Outcome] {
        guard identity != account.user, let own = try await node.ask(AccountRead(identity)), own.signOn.isReplaced,
            !own.isDeleted
        else { return [] }
        return try await GroupMove(node: node, replaced: identity, linked: account).run()
    }

    /// Removes the link, signs the account out everywhere, and enables the account that the link had replaced.
    private func unlink(_ account: AccountRecord) async throws {
        guard let identity = account.signOn.linkedTo.flatMap(UsernameRules.userID(of:)) else {
            throw Problem(.conflict, "conflict", "\(account.username) is not linked")
        }
        // If an operator has disabled the linked account meanwhile, the replaced account stays disabled too.
        if !account.disabled, let own = try await node.ask(AccountRead(identity)), own.signOn.isReplaced, !own.isRemoved
        {
            try await node.changeAccount(of: identity, .disabled(false), isUnlinking: true)
        }
        try await node.apply(RevokeTokensCommand(user: account.user, .all))
        try await node.apply(ChangeAccountCommand(account.user, .link(nil)))
        for changed in [account.user, identity] { services.gate.forget(changed) }
    }

    /// Creates and links a new account for a person whose account was deleted, because a deleted account cannot be
    /// restored.
    /// - Parameter isGuest: whether the new account is a guest's. If it is nil, the person is a guest only if they were
    ///   one before.
    private func readmit(_ identity: Identity, isGuest: Bool?) async throws -> Response {
        guard let former = try await node.account(behind: identity.id) else { throw Problem(.unknownUser) }
        guard former.isDeleted else {
            throw Problem(.conflict, "conflict", "\(identity.name) has an account; if it is disabled, enable it")
        }
        for name in Self.numbers.map({ "\(identity.name) (\($0))" }) {
            guard let user = UsernameRules.userID(of: name), try await node.ask(AccountRead(user)) == nil else {
                continue
            }
            var account = AccountRecord(
                user: user, username: name, passwordHash: "", role: .user, createdAt: node.wall())
            account.signOn.linkedTo = identity.name
            guard try await node.createAccount(account, isGuest: isGuest ?? former.signOn.wasGuest) != nil else {
                throw Problem.conflict("\(identity.name) is being readmitted by another request")
            }
            return try await link(user, to: identity)
        }
        throw Problem.limitExceeded("no further name can be made for \(identity.name): create an account, and link it")
    }
}
