internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// Methods that change whether somebody is a guest, a member or an admin of the team. Each can be repeated after a
/// failure.
extension Services {
    /// Makes the account a guest's, and takes away its owner and admin roles in groups.
    /// - Parameter admin: the admin who asks for the change. It is nil if an application's back end asks.
    func makeGuest(_ account: AccountRecord, by admin: UserID?, leavingDefaultGroups: Bool = false) async throws {
        let user = account.user
        if !account.isGuest { try await setGuest(true, of: user) }
        // All configured default groups count, even those that newcomers can no longer join, because the person may
        // have joined them earlier.
        let defaults = leavingDefaultGroups ? try await node.team()?.defaultGroups.map(\.id) ?? [] : []
        let groups = try await node.groups(of: user).filter { $0.role != .member || defaults.contains($0.id) }
        _ = try await concurrently(groups) { [node] group in
            let succession = Succession(of: user, in: group, askedBy: admin.map { [$0] } ?? [])
            let unfit = try await node.ask(succession.unfitHeirs)
            let isLeaving = defaults.contains(group.id)
            try await node.apply(
                isLeaving ? succession.leaving(passingOver: unfit) : succession.steppingDown(passingOver: unfit))
        }
    }

    /// Turns a guest into a member. The default groups are joined first, because a retry does nothing once the account
    /// is a member's.
    func makeMember(_ account: AccountRecord) async throws {
        guard account.isGuest else { return }
        var member = account
        member.security.isGuest = false
        if !account.isRemoved { try await node.joinDefaultGroups(member) }
        try await setGuest(false, of: account.user)
    }

    private func setGuest(_ isGuest: Bool, of user: UserID) async throws {
        try await node.apply(ChangeSecurityCommand(user, .guest(isGuest)), explaining: [.conflict: .guestAsAdmin])
        await node.touchConversations(of: user)
        // Waits until every node's cached copy of the account has expired. Until then, another node could still let a
        // new guest create a group.
        try await gate.outwait()
    }

    /// Demotes or disables an active admin, or both. Two admins may step down at once in different partitions, so the
    /// method checks again afterwards, and undoes the change if no admin is left.
    /// - Parameter actor: the admin who asks for this, or nil for an operator.
    func depose(_ admin: UserID, by actor: UserID?, demoting: Bool, disabling: Bool) async throws {
        try await node.requireAdmin(besides: admin, likely: actor)
        // Disabling comes first, because demoting ends the admin's sessions without telling their devices why.
        if disabling { try await node.changeAccount(of: admin, .disabled(true)) }
        if demoting { try await node.apply(SetRoleCommand(admin, .user)) }
        do {
            try await node.requireAdmin(besides: admin, likely: actor)
        } catch let problem as Problem where problem == .lastAdmin {
            try await node.apply(SetRoleCommand(admin, .admin), explaining: [.conflict: .guestAsAdmin])
            try await node.changeAccount(of: admin, .disabled(false))
            throw problem
        }
    }
}
