internal import Foundation
internal import NIOCore
internal import NIOPosix
package import RoostHTTPClient
public import RoostModel
internal import Synchronization

/// A client of a Roost cluster: accounts, conversations and history by HTTP, and `connect` for the live session.
///
/// Any node answers any call; where one can't be reached, the next of the list is asked. Close it with `shutdown()`.
public final class RoostClient: Sendable {
    /// The most nodes that the client learns from the cluster. Further ones are not used.
    static let maxLearnt = 256

    /// Those that it was given, then those that sessions with `learnsNodes` were told of.
    public var servers: [ServerAddress] { transport.servers }
    let givenCount: Int
    private let http: HTTPClient
    private let current: Mutex<HTTPTransport>
    var transport: HTTPTransport { current.withLock { $0 } }
    /// Nil if no server is secure.
    let tls: ClientTLS?
    /// The token with which this client is changing the password, or last did. Its end is no reason to empty a store.
    let replacedToken: Mutex<String?> = Mutex(nil)

    /// - Parameters:
    ///   - servers: `http://host:port` or `https://host:port` of one or more nodes, with a path if they are
    ///     served under one.
    ///   - tls: which certificates are believed at `https://`; nil: those of the system's CAs.
    /// - Throws: `invalid_field` where the list is empty or an URL can't be used.
    public init(servers: [String], tls: ClientTLS? = nil) throws(RoostError) {
        var addresses: [ServerAddress] = []
        for url in servers {
            guard let address = ServerAddress(url) else { throw RoostError.invalidServer(url) }
            if !addresses.contains(address) { addresses.append(address) }
        }
        guard !addresses.isEmpty else { throw RoostError(.invalidField, "no server is given") }
        givenCount = addresses.count
        var tls = tls
        if tls == nil, addresses.contains(where: \.isSecure) { tls = try ClientTLS() }
        self.tls = tls
        var options = HTTPClient.Options()
        options.connectTimeout = .seconds(5)
        options.tls = tls?.context
        options.timesOutOnlyInSilence = true
        http = HTTPClient(on: MultiThreadedEventLoopGroup.singleton.next(), options: options)
        current = Mutex(HTTPTransport(client: http, servers: addresses, hedges: true))
    }

    /// For load tests, which choose the source address, threads and connections through `http`.
    package init(server: ServerAddress, http: HTTPClient) {
        givenCount = 1
        tls = nil
        self.http = http
        current = Mutex(HTTPTransport(client: http, servers: [server]))
    }

    /// Only with a scheme that was given: nodes behind a proxy with TLS may name plain addresses, which get no token.
    func learn(_ nodes: [String]) {
        current.withLock { transport in
            let schemes = Set(transport.servers.map(\.isSecure))
            for node in nodes.compactMap(ServerAddress.init) where schemes.contains(node.isSecure) {
                guard transport.servers.count < givenCount + Self.maxLearnt else { break }
                if !transport.servers.contains(node) { transport.servers.append(node) }
            }
        }
    }

    /// Closes the HTTP connections. Sessions must be closed separately.
    public func shutdown() async { await http.shutdown() }

    // MARK: Accounts

    /// - Parameter invite: an operator's code, which is needed while registration is closed.
    /// - Throws: code `username_taken` or the like with status 409 where the name is taken.
    @discardableResult
    public func register(
        username: String, password: String, role: String? = nil, invite: String? = nil, token: String? = nil
    ) async throws(RoostError) -> Registration {
        let fields = ["username": username, "password": password, "role": role, "invite": invite]
            .mapValues { $0.map(JSONValue.string) }
        return try await submit("POST", "/api/register", fields, token, repeatable: false).decoded()
    }

    /// - Parameters:
    ///   - code: for an account with a second factor, a code from its authenticator or a recovery code.
    ///   - device: restricts the token to this device. Nil makes it valid for all.
    ///   - former: the previous token, even if expired. With it, other people's password guesses cannot slow this
    ///     login.
    /// - Throws: `unauthorized` if the name or password is wrong, or the account is disabled. With a second factor also
    ///   `codeRequired`, `wrongCode`, or `rateLimited` after several wrong codes.
    public func login(
        _ credentials: Credentials, code: String? = nil, device: DeviceID? = nil, former: AccessToken? = nil
    ) async throws(RoostError) -> AccessToken {
        let fields = [
            "username": credentials.username, "password": credentials.password, "code": code, "device_id": device?.text,
        ].mapValues { $0.map(JSONValue.string) }
        // A code works only once, so a request with one is not sent to a second node.
        return try await submit("POST", "/api/login", fields, former?.token, repeatable: code == nil).decoded()
    }

    public func user(named name: String, token: String) async throws(RoostError) -> User {
        try await get("/api/users", [("username", name)], token)
    }

    // MARK: Conversations

    /// Makes a conversation of type `group`, `channel`, `direct` or `self`. The caller becomes its owner.
    /// - Parameter id: makes trying again safe; chosen here where nil (direct and self ones have none to choose).
    /// - Parameter rules: like `description`, only for groups and channels.
    public func createConversation(
        type: ConversationType, name: String? = nil, description: String? = nil, rules: ConversationRules? = nil,
        users: [UserID], id: ConversationID? = nil, token: String
    ) async throws(RoostError) -> Conversation {
        let chosen: ConversationID? =
            type == .direct || type == .self ? nil : id ?? ConversationID(ClientIDs.uuid())
        let fields: [String: JSONValue?] = [
            "id": chosen.map { .string($0.description) }, "type": .string(type.name),
            "name": name.map(JSONValue.string), "user_ids": Self.list(users),
            "description": description.map(JSONValue.string), "visibility": rules.map { .string($0.visibility.name) },
            "history": rules.map { .string($0.history.name) }, "slow_seconds": rules.map { .count($0.slowSeconds) },
            "members_add": rules?.membersAdd == true ? JSONValue.bool(true) : JSONValue?.none,
        ]
        return try await submit("POST", "/api/conversations", fields, token).decoded()
    }

    /// The user's conversations, most recently active first, at most 100 per page. Pass the last page's `nextCursor`.
    /// With `partial`, a cluster that is partly down gives what it can, in a page that `isIncomplete`, instead of failing.
    /// - Parameter since: the `state` of an earlier list, to get only what has changed. Pass it with each `cursor`.
    public func conversations(
        cursor: String? = nil, limit: Int = 50, partial: Bool = false, since: String? = nil, token: String
    ) async throws(RoostError) -> ConversationPage {
        let query = [("limit", String(limit)), ("cursor", cursor), ("partial", String(partial)), ("since", since)]
        return try await get("/api/conversations", query, token)
    }

    public func conversation(_ id: ConversationID, token: String) async throws(RoostError) -> Conversation {
        try await get("/api/conversations/\(id)", [], token)
    }

    /// All members, in pages by user id. `cursor` is the `nextCursor` of the page before.
    public func members(
        of id: ConversationID, cursor: String? = nil, token: String
    ) async throws(RoostError) -> MemberPage {
        try await get("/api/conversations/\(id)/members", [("after", cursor)], token)
    }

    public func changeMembers(
        of id: ConversationID, _ action: MembershipAction, users: [UserID], token: String
    ) async throws(RoostError) {
        let fields = ["user_ids": Self.list(users), "action": .string(action.name)]
        try await submit("POST", "/api/conversations/\(id)/members", fields, token)
    }

    // MARK: Reading

    /// Up to 100 messages, newest first. With `after`, oldest first, starting after that `seq`.
    /// - Parameter line: narrows the page to one thread, or to the part of the conversation outside threads.
    public func history(
        of id: ConversationID, in line: MessageLine = .all, before: UInt64? = nil, after: UInt64? = nil, size: Int = 50,
        token: String
    ) async throws(RoostError) -> [StoredMessage] {
        let place = [("before", before?.description), ("after", after?.description)]
        return try await page(of: id, line.query + place, size, token)
    }

    /// Messages in the user's conversations sent at or after `since` (UNIX seconds), oldest first within each. Pass the
    /// last page's `nextCursor`. `partial` is as for `conversations`.
    public func sync(
        user: UserID, since: Double, cursor: String? = nil, limit: Int? = nil, partial: Bool = false, token: String
    ) async throws(RoostError) -> SyncPage {
        let query = [("user_id", "\(user)"), ("since", "\(since)"), ("cursor", cursor), ("limit", limit?.description)]
        return try await get("/api/sync", query + [("partial", String(partial))], token)
    }

    public func presence(of user: UserID, token: String) async throws(RoostError) -> [DevicePresence] {
        try await get("/api/presence/\(user)", [], token)
    }

    public func settings(token: String) async throws(RoostError) -> AccountSettings {
        try await get("/api/settings", [], token)
    }

    @discardableResult
    public func change(settings: AccountSettings, token: String) async throws(RoostError) -> AccountSettings {
        let fields = [
            "hide_last_seen": .bool(settings.hideLastSeen), "reachable_by": settings.reachableBy.map(JSONValue.string),
        ]
        return try await submit("PUT", "/api/settings", fields, token).decoded()
    }

    /// Makes any API call. `target` is the path and query after `/api`, with a leading slash. Only GET is retried on
    /// other servers.
    public func call(
        _ method: String, _ target: String, token: String?, body: [UInt8]? = nil
    ) async throws(RoostError) -> APIResponse {
        try await transport.call(method, "/api" + target, token: token, body: body, repeatable: method == "GET")
    }

    /// Ends the token, or all of the user's.
    public func logout(everywhere: Bool = false, token: String) async throws(RoostError) {
        try await submit("POST", "/api/logout", ["everywhere": .bool(everywhere)], token)
    }

    /// The user's devices.
    public func devices(token: String) async throws(RoostError) -> [OwnDevice] {
        try await get("/api/devices", [], token)
    }

    /// Ends the device's session and its tokens, and forgets what it has acknowledged.
    public func remove(_ device: DeviceID, token: String) async throws(RoostError) {
        try await submit("DELETE", "/api/devices/\(device.text)", [:], token)
    }

    /// Sends the query parameters that are not nil.
    func get<Value: Decodable>(_ path: String, _ query: [(String, String?)], _ token: String?) async throws(RoostError)
        -> Value
    {
        let items = query.compactMap { key, value in value.map { "\(key)=\(PercentEncoding.encode($0))" } }
        let target = items.isEmpty ? path : "\(path)?\(items.joined(separator: "&"))"
        return try await transport.call("GET", target, token: token, repeatable: true).decoded()
    }

    /// Sends the fields that are not nil, and throws unless the call succeeds.
    /// - Parameter repeatable: false sends the request once, even if `RepeatPolicy` allows more.
    @discardableResult
    func submit(
        _ method: String, _ target: String, _ fields: [String: JSONValue?], _ token: String?, repeatable: Bool = true
    ) async throws(RoostError) -> APIResponse {
        let body = try APICoding.encode(fields.compactMapValues { $0 })
        let isHarmless = repeatable && RepeatPolicy.allows(method, target)
        let answer = try await transport.call(method, target, token: token, body: body, repeatable: isHarmless)
        guard answer.isSuccess else { throw APICoding.error(of: answer) }
        return answer
    }

    static func list(_ users: [UserID]) -> JSONValue { .array(users.map { .string($0.description) }) }
}

/// Name and password of an account.
public struct Credentials: Sendable, Equatable {
    public var username: String
    public var password: String
    public init(username: String, password: String) {
        self.username = username
        self.password = password
    }
}

extension APIResponse {
    func decoded<Value: Decodable>() throws(RoostError) -> Value { try APICoding.decode(Value.self, from: self) }
}
