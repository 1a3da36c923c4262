internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Moves the group memberships of a replaced account to the account that its person now signs in to, after an operator
/// has linked their single sign-on identity to that account. In each group, the replaced account leaves as the last
/// step, so running the move again finishes one that failed half-way.
struct GroupMove: Sendable {
    struct Outcome: Sendable {
        var id: ConversationID
        var name: String?
        /// The reason why the membership was not moved. It is nil after a success.
        var failure: String?
    }

    let node: any NodeService
    let replaced: UserID
    let linked: AccountRecord

    func run() async throws -> [Outcome] {
        try await concurrently(node.groups(of: replaced)) { group in
            do {
                try await move(group.id, role: linked.isGuest ? .member : group.role)
                return Outcome(id: group.id)
            } catch let problem as Problem {
                let found = try? await node.ask(ConversationRead(group.id, for: nil))
                return Outcome(id: group.id, name: found?.name, failure: problem.detail)
            }
        }
    }

    private func move(_ id: ConversationID, role: MemberRole) async throws {
        func change(_ action: MembershipAction, _ user: UserID) -> ChangeMembersCommand {
            ChangeMembersCommand(
                conversation: id, actor: ChangeMembersCommand.theOperator, users: [user], action: action)
        }
        let joining = change(.add, linked.user)
        let leaving = change(.remove, replaced)
        // Whoever an operator adds to a group without an owner becomes its owner.
        if linked.isGuest, try await !node.ask(UnfitHeirsRead(after: joining)).guests.isEmpty {
            throw Problem.conflict("the group has no owner, and a guest cannot become one: add somebody else first")
        }
        try await node.apply(joining)
        try await moveSilence(in: id, role: role)
        if role != .member { try await node.apply(change(.promote, linked.user)) }
        // When an owner leaves, an admin inherits the group before any member. Passing over all other admins therefore
        // makes the linked account the new owner.
        let passedOver: UnfitHeirs =
            if role == .owner {
                UnfitHeirs(lastResort: try await otherAdmins(in: id))
            } else {
                try await node.ask(UnfitHeirsRead(after: leaving))
            }
        try await node.apply(leaving.passingOver(passedOver))
    }

    /// If either account is silenced (barred from writing), silences the linked account until the later of their end
    /// times. For an owner the silence is lifted instead, because silenced members are the last to inherit a group.
    private func moveSilence(in id: ConversationID, role: MemberRole) async throws {
        let restrictions = try await node.ask(ArchivedAccessRead(of: id)).restrictions
        let ends = restrictions.filter { [replaced, linked.user].contains($0.user) }.compactMap(\.silencedUntil)
        guard let end = ends.max() else { return }
        try await node.apply(
            RestrictCommand(
                conversation: id, actor: ChangeMembersCommand.theOperator, users: [linked.user], .silence,
                until: role == .owner ? 0 : end))
    }

    private func otherAdmins(in id: ConversationID) async throws -> [UserID] {
        var admins: [UserID] = []
        var page: [ArchivedMember] = []
        repeat {
            page = try await node.ask(ArchivedConversationRead(id, after: page.last?.user))?.members ?? []
            admins += page.filter { $0.isCurrent && $0.role == .admin && $0.user != linked.user }.map(\.user)
        } while page.count == ArchivedConversationRead.limit
        return admins
    }
}
