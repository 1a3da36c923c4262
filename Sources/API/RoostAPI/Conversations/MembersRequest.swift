internal import NIOHTTP1
package import RoostChat
package import RoostHTTPServer
package import RoostModel
package import RoostNode
package import RoostProtocol

/// The body of a `POST …/members` request, on the client port or the admin port. It changes or restricts a
/// conversation's members.
package struct MembersRequest {
    package enum Action: Equatable {
        case change(MembershipAction)
        case restrict(Restriction)

        package var name: String {
            switch self {
            case .change(let action): action.name
            case .restrict(let restriction): restriction.name
            }
        }
    }

    /// The users that the field `user_ids` lists.
    let listed: UserList
    package let action: Action
    private let until: Int64

    package var users: [UserID] { listed.users }
    /// A description of the request for the audit log.
    var summary: String { "action=\(action.name) users=" + users.map(\.description).joined(separator: ",") }

    package init(_ body: JSONBody, at node: any NodeService) async throws {
        let written: [String] = try body.required("user_ids")
        let actions = MembershipAction.allCases.map(Action.change) + Restriction.allCases.map(Action.restrict)
        guard body.has("action") else { throw Problem.missing("action") }
        guard let action = actions.first(where: { $0.name == body["action"] }) else {
            throw Problem.invalid("action must be one of \(actions.map(\.name).joined(separator: ", "))")
        }
        self.action = action
        listed = try await UserList(written, in: "user_ids", atMost: node.configuration.limits.maxMembers, at: node)
        guard !written.isEmpty else { throw Problem.invalid("user_ids must name at least one user") }
        until = try Self.end(of: action, in: body)
    }

    private static func end(of action: Action, in body: JSONBody) throws -> Int64 {
        guard case .restrict(let restriction) = action, let seconds: Double = try body.optional("until") else {
            return Restraint.indefinitely
        }
        guard restriction == .silence else { throw Problem.invalid("until goes only with the action silence") }
        guard let time = Timestamps.microseconds(seconds), (0...Restraint.indefinitely).contains(time) else {
            throw Problem.invalid("until must be UNIX seconds")
        }
        return time
    }

    /// Applies the action to the listed users. The method can be repeated after a failure.
    package func apply(
        in conversation: ConversationID, by actor: UserID, with rights: OpenGroupRights = .membership,
        at node: any NodeService,
        explaining: [Rejection: Problem] = [:]
    ) async throws {
        var change = ChangeMembersCommand(conversation: conversation, actor: actor, users: users, action: .remove)
        change.rights = rights
        switch action {
        case .change(let action):
            change.action = action
            try await refuseGuests(in: change, at: node)
            try await node.apply(change.passingOver(unfitHeirs(after: change, at: node)), explaining: explaining)
        case .restrict(let restriction):
            if restriction == .ban, change.isByOperator {
                let unfit = try await unfitHeirs(after: change, at: node)
                if !unfit.isEmpty { try await node.apply(change.passingOver(unfit)) }
            }
            let command = RestrictCommand(
                conversation: conversation, actor: actor, users: users, restriction, until: until)
            try await node.apply(Command(command).with(rights), explaining: explaining)
            if restriction == .ban { try await node.withdrawVotes(of: users, in: conversation) }
        }
    }

    /// Throws 403 if the change would promote a guest, or make a guest the owner of a group that has none.
    private func refuseGuests(in change: ChangeMembersCommand, at node: any NodeService) async throws {
        guard change.action == .promote || change.action == .add && change.isByOperator,
            try await node.people(users).values.contains(where: \.isGuest)
        else { return }
        if change.action == .add, try await node.ask(UnfitHeirsRead(after: change)).guests.isEmpty { return }
        throw Problem(.forbidden, "not_allowed", "user_ids: a guest cannot be an admin or the owner of a group")
    }

    private func unfitHeirs(after change: ChangeMembersCommand, at node: any NodeService) async throws -> UnfitHeirs {
        guard [.remove, .demote].contains(change.action), change.isByOperator || users.contains(change.actor)
        else { return UnfitHeirs() }
        return try await node.ask(UnfitHeirsRead(after: change))
    }

    /// - Throws: 404 with the names of the listed users who have no account. When users are added, a deleted account
    ///   counts as none.
    package func requireUsers(among people: [UserID: Person]) throws(Problem) {
        let unknown = listed.spellings { user in
            let person = people[user]
            return person == nil || action == .change(.add) && person?.isDeleted == true
        }
        guard unknown.isEmpty else {
            throw Problem(.notFound, "unknown_user", "there is no such user: \(unknown.joined(separator: ", "))")
        }
    }
}
