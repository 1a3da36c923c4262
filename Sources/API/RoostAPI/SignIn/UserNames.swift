package import NIOCore
internal import RoostChat
internal import RoostHTTPServer
package import RoostModel
internal import RoostNode
package import RoostProtocol
internal import RoostSystem

/// Maps the user ids and usernames in a request to accounts. A single sign-on identity (`issuer:subject`) that an
/// operator has linked to an account means that account. An id always means its own account.
package struct UserNames: Sendable {
    /// The ids of the linked accounts, keyed by `issuer:subject`.
    var links: [String: UserID] = [:]

    /// Returns nil if the text is neither an id nor a username.
    package func userID(named text: String) -> UserID? { links[text] ?? UsernameRules.userID(named: text) }
}

/// The users that a request lists, by id or username.
struct UserList: Sendable {
    let written: [String]
    /// The listed users, sorted and without duplicates.
    let users: [UserID]
    private let names: UserNames

    /// - Parameter field: the name of the list's field in the request, for error messages.
    init(_ written: [String], in field: String, atMost limit: Int, at node: any NodeService) async throws {
        guard written.count <= limit else {
            let setting = field == "user_ids" ? " (limits.max_members)" : ""
            throw Problem.invalid("\(field) may hold at most \(limit) users" + setting)
        }
        let names = try await node.resolve(written)
        let users = written.compactMap { names.userID(named: $0) }
        guard users.count == written.count else {
            throw Problem.invalid("\(field) holds something that is neither a user's id nor a username")
        }
        self.written = written
        self.users = Set(users).sorted()
        self.names = names
    }

    /// Returns the ids or usernames of the wanted users, as the request has written them.
    func spellings(where isWanted: (UserID) -> Bool) -> [String] {
        written.filter { name in
            guard let user = names.userID(named: name) else { return false }
            return isWanted(user)
        }
    }
}

/// Methods that turn usernames into ids. All routes use them, so that a name means the same account everywhere.
extension NodeService {
    /// Looks up the linked accounts for the texts that have the form `issuer:subject`. Ids and other names need no
    /// lookup.
    package func resolve(_ texts: [String]) async throws -> UserNames {
        let identities = Set(texts.filter { AccountRecord.isExternal($0) }).sorted()
        guard !identities.isEmpty else { return UserNames() }
        let linked: [UserID?] = try await concurrently(identities) { name -> UserID? in
            guard let own = UsernameRules.userID(of: name), let account = try await self.account(behind: own) else {
                return nil
            }
            return account.user == own ? nil : account.user
        }
        var names = UserNames()
        for (name, user) in zip(identities, linked) { names.links[name] = user }
        return names
    }

    /// Returns nil if the text is neither an id nor a username. The account need not exist.
    package func userID(named text: String) async throws -> UserID? {
        try await resolve([text]).userID(named: text)
    }

    /// Parses a message, and resolves the usernames in its mentions and buttons. Its recipient `toUser` is not
    /// resolved.
    package func parseSend(_ text: ByteBuffer) async throws -> ClientSend {
        let limit = configuration.limits.maxContent
        let (send, written) = try parseNotingNames(text, contentLimit: limit)
        let names = try await resolve(written)
        if names.links.isEmpty { return send }
        return try ClientSend(parsing: text, contentLimit: limit, userID: { names.userID(named: $0) })
    }
}

private func parseNotingNames(_ text: ByteBuffer, contentLimit: Int) throws -> (ClientSend, [String]) {
    var written: [String] = []
    let send = try ClientSend(parsing: text, contentLimit: contentLimit) { (name: String) -> UserID? in
        written.append(name)
        return UsernameRules.userID(of: name)
    }
    return (send, written)
}

/// Resolves the username in a request's path, so that `Request.user` returns the linked account. The username is the
/// parameter `:user`, or the `:id` of `/admin/users/:id`. This middleware runs last, so that only requests that have
/// passed all checks cause a lookup.
struct UserNameMiddleware: Middleware {
    let node: any NodeService

    func handle(_ request: Request, next: @escaping Handler) async throws -> Response {
        let parameter = request.path.begins(with: "/admin/users/") ? "id" : "user"
        guard let text = request.pathText(parameter), AccountRecord.isExternal(text) else {
            return try await next(request)
        }
        var request = request
        request.names = try await node.resolve([text])
        return try await next(request)
    }
}
