internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

/// Gives a linked account the place of the one that it replaces, in each of its groups. The replaced account leaves a group
/// last, so a move that has failed half-way is finished by the next.
struct GroupMove: Sendable {
    struct Outcome: Sendable {
        var id: ConversationID
        var name: String?
        /// Says why the group has not moved. It is nil if it has.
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
        // An admin inherits before any member, so the linked account does if all other admins are passed over.
        let passedOver: UnfitHeirs =
            if role == .owner {
                UnfitHeirs(lastResort: try await otherAdmins(in: id))
            } else {
                try await node.ask(UnfitHeirsRead(after: leaving))
            }
        try await node.apply(leaving.passingOver(passedOver))
    }

    /// The longer silence of the two accounts counts. An owner's ends, because silenced members inherit last.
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
