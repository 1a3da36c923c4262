internal import NIOHTTP1
package import RoostChat
package import RoostCore
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
package import RoostProtocol

extension NodeService {
    /// The users' public profiles. Unknown users are omitted.
    package func people(_ users: some Sequence<UserID>) async throws -> [UserID: Person] {
        try await findPeople(users).whole()
    }

    /// Changes an account, and tells the user's conversations if lists show the change.
    /// - Parameter isUnlinking: whether the account is enabled because the link that has replaced it is being removed.
    package func changeAccount(of user: UserID, _ change: AccountChange, isUnlinking: Bool = false)
        async throws(Problem)
    {
        // This comes first, so that a call that fails here can be repeated.
        if case .disabled(let isDisabled) = change, let account = try await ask(AccountRead(user)) {
            if isDisabled {
                try await disableSecondAccount(of: account)
            } else {
                if !isUnlinking { try await refuseIfLinked(account) }
                try await prepareEnabling(of: account)
            }
        }
        guard change.touchesConversations else {
            try await apply(ChangeAccountCommand(user, change))
            return
        }
        do {
            try await apply(ChangeAccountCommand(user, change))
        } catch {
            // The outcome may be unknown.
            if error.status == .serviceUnavailable { await touchConversations(of: user) }
            throw error
        }
        await touchConversations(of: user)
    }

    private func prepareEnabling(of account: AccountRecord) async throws(Problem) {
        if let removal = account.security.removal {
            guard removal.isFinished else {
                throw Problem(
                    .conflict, "removal_pending", "this person is still being removed: try again in half a minute",
                    retryAfterSeconds: 5)
            }
            try await joinDefaultGroups(account)
        }
        if account.signOn.isReplaced { try await setDirectChats(of: account.user, closed: false) }
    }

    /// Checks that `adder` may add these users to a group.
    /// - Parameter listed: the request's list, by which errors name the users.
    /// - Throws: 404 naming unknown users, 403 naming those who refuse, or 503.
    func requireWelcome(_ adder: Viewer, by users: [UserID], as listed: UserList) async throws {
        func list(_ users: Set<UserID>) -> String {
            listed.spellings(where: { users.contains($0) }).sorted().joined(separator: ", ")
        }
        let hidden = try await strangers(among: users, to: adder)
        guard hidden.isEmpty else {
            throw Problem(.forbidden, "not_allowed", "you may not add \(list(hidden)): \(Reception.strangerRule)")
        }
        let welcomes = try await byPartition(users, of: \.uuid) {
            try await ask(WelcomesRead(by: $0, of: adder.user), of: $1)
        }
        let unknown = Set(users).subtracting(welcomes.map(\.user))
        guard unknown.isEmpty else {
            throw Problem(.notFound, "unknown_user", "there is no such user: \(list(unknown))")
        }
        var refusing = Set(welcomes.filter { $0.isBlocked || $0.reachability != .everyone }.map(\.user))
        let maybe = welcomes.filter { !$0.isBlocked && $0.reachability == .contacts }.map(\.user)
        if !maybe.isEmpty {
            let found = await gather(from: footprint(of: adder.user)) { _ in ContactsRead(of: adder.user, among: maybe)
            }
            refusing.subtract(try found.whole().flatMap(\.answer))
        }
        guard refusing.isEmpty else {
            throw Problem(.forbidden, "not_allowed", "you may not add these users: \(list(refusing))")
        }
    }

    /// Before the first direct conversation of the two.
    func requireWelcome(_ sender: Viewer, by host: UserID, as written: String) async throws {
        switch await knock(sender, at: host) {
        case .welcome: break
        case .refused: throw Problem(.forbidden, "not_allowed", "\(written) does not accept messages from you")
        case .stranger: throw Problem(.forbidden, "not_allowed", "\(written): \(Reception.strangerRule)")
        case .blocked: throw Problem(.blocked)
        case .unknownUser: throw Problem(.notFound, "unknown_user", "there is no such user: \(written)")
        case .unavailable: throw Problem(Rejection.unavailable)
        }
    }

    /// Whether `watcher` shares a conversation with the user in which the user has written.
    /// - Throws: 503 where no partition says so, and not all have answered.
    func isContact(_ user: UserID, of watcher: UserID, in footprint: [PartitionID]) async throws -> Bool {
        let found = await gather(from: footprint) { _ in ContactsRead(of: watcher, among: [user]) }
        if found.value.contains(where: { !$0.answer.isEmpty }) { return true }
        guard found.failure == nil else {
            throw Problem.unavailable("the users you share conversations with cannot be looked up right now")
        }
        return false
    }
}
