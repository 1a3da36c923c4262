internal import Foundation
internal import NIOCore
internal import RoostCLI
internal import RoostClient
internal import RoostModel
internal import RoostProtocol
internal import RoostSystem

/// The users of the phone benchmark in a running cluster. Each user has one phone, and direct conversations with some
/// other users, their *partners*.
struct Phones: Sendable {
    /// The number of messages in a page of history.
    private static let page = 30
    /// The number of conversations in a page of the list.
    private static let listed = 50
    private static let attempts = 12
    /// The number of phones that are set up concurrently.
    static let width = 96

    let book: PhoneBook
    let ledger = PhoneLedger()
    /// One client for each server.
    private let clients: [RoostClient]
    private let tokens: [AccessToken]
    /// Each user's conversation with their first partner, indexed by user.
    private var histories: [ConversationID?] = []
    private let tls: ClientTLS?

    /// Creates new accounts, writes in all their conversations, and then runs `body`. The accounts are made with a
    /// temporary API key, which avoids the cost of hashing passwords.
    static func with<Value>(
        _ book: PhoneBook, on servers: [ServerAddress], admin: AdminAccess, _ body: (Phones) async throws -> Value
    ) async throws -> Value {
        let tls = servers.contains(where: \.isSecure) ? try admin.config.tls() ?? ClientTLS() : nil
        let clients = try RoostClient.each(of: servers, tls: tls)
        let shutDown = { for client in clients { await client.shutdown() } }
        return try await ensuring(shutDown) {
            let name = "bench-\(String(UInt32.random(in: 0...(.max)), radix: 36))"
            return try await withKey(named: name, admin) { key in
                let tokens = try await makeAccounts(book.accounts, named: name, clients, key: key)
                var phones = Phones(book: book, clients: clients, tokens: tokens, tls: tls)
                phones.histories = try await concurrently(0..<book.accounts, width: width) { [phones] in
                    try await phones.greet(as: $0)
                }
                try await hideAccounts(book.accounts, named: name, clients[0], key: key)
                try await phones.deliver(within: 600)
                return try await body(phones)
            }
        }
    }

    /// Runs `body` with a new API key, and then revokes the key. That also ends the tokens that the key has minted.
    private static func withKey<Value>(
        named name: String, _ admin: AdminAccess, _ body: (String?) async throws -> Value
    ) async throws -> Value {
        try await AdminClient.with(admin.endpoints(), tls: admin.config.tls()) { admin in
            let key = try await admin.post("/admin/apikeys", ["name": name, "scope": "write"])["key"]?.stringValue
            let revoke: () async -> Void = { _ = try? await admin.delete("/admin/apikeys/\(name)") }
            return try await ensuring(revoke) {
                // The pause gives all nodes time to learn the new key.
                try await Task.sleep(for: .seconds(1))
                return try await body(key)
            }
        }
    }

    private static func makeAccounts(_ count: Int, named name: String, _ clients: [RoostClient], key: String?)
        async throws -> [AccessToken]
    {
        try await concurrently(0..<count, width: width) { number in
            if number % 100 == 0 { Console.progress("creating \(number) of \(count) accounts") }
            let client = clients[number % clients.count]
            return try await again { try await makeAccount("\(name)-\(number)", client, key: key) }
        }
    }

    private static func makeAccount(_ name: String, _ client: RoostClient, key: String?) async throws -> AccessToken {
        func request(_ method: String, _ target: String, _ body: String) async throws -> Data {
            try await Self.body(of: client.call(method, target, token: key, body: Array(body.utf8)))
        }
        // The users are customers, who may first write only to a public account.
        _ = try await request("PUT", "/server/users/\(name)", #"{"public":true}"#)
        let token = try await request("POST", "/server/tokens", #"{"user":"\#(name)"}"#)
        return try JSONDecoder().decode(AccessToken.self, from: token)
    }

    /// Makes the accounts private again, so that the cluster's real customers do not find them.
    private static func hideAccounts(_ count: Int, named name: String, _ client: RoostClient, key: String?) async throws
    {
        let change = Array(#"{"public":false}"#.utf8)
        _ = try await concurrently(0..<count, width: width) { number in
            let target = "/server/users/\(name)-\(number)"
            return try await again { try await body(of: client.call("PUT", target, token: key, body: change)) }
        }
    }

    private static func body(of response: APIResponse) throws -> Data {
        guard response.isSuccess else { throw APICoding.error(of: response) }
        return Data(response.body)
    }

    /// Runs `body`, and retries it after a growing pause if it fails. The setup goes as fast as it can, so it runs into
    /// the cluster's rate limits.
    private static func again<Value>(_ body: () async throws -> Value) async throws -> Value {
        for attempt in 1..<attempts {
            if let value = try? await body() { return value }
            try await Task.sleep(for: .milliseconds(Int.random(in: 100...300) * attempt))
        }
        return try await body()
    }

    // MARK: Messages

    /// A message to send. Its content is kept for retries, because a node refuses the same id with different content.
    private typealias Letter = (id: MessageID, receiver: Int, content: String)

    private static func letter(to receiver: Int) -> Letter {
        let content = #""Hello, shall we meet at the station at \#(Int.random(in: 1...12))?""#
        return (MessageID(ClientIDs.uuid()), receiver, content)
    }

    /// Writes to every partner. Returns the conversation with the first.
    private func greet(as user: Int) async throws -> ConversationID? {
        if user % 100 == 0 { Console.progress("writing for \(user) of \(book.accounts) accounts") }
        let partners = book.partners(of: user)
        let history = Array(repeating: partners[0], count: book.writesHistory(user) ? Self.page - 1 : 0)
        return try await write(as: user, to: partners + history)[partners[0]]
    }

    /// Opens a session for the user, and sends a message to each receiver. Returns the conversation with each receiver.
    private func write(as user: Int, to receivers: [Int]) async throws -> [Int: ConversationID] {
        var letters = receivers.map(Self.letter)
        var conversations: [Int: ConversationID] = [:]
        try await Self.again {
            let session = try await connect(user)
            defer { session.close() }
            while !letters.isEmpty {
                try await send(Array(letters.prefix(PhoneSession.maxPending)), in: session) { letter, conversation in
                    letters.removeAll { $0.id == letter.id }
                    conversations[letter.receiver] = conversation
                }
            }
        }
        return conversations
    }

    private func send(
        _ letters: [Letter], in session: PhoneSession, accepted: (Letter, ConversationID) -> Void
    ) async throws {
        let frames = letters.map {
            let content = ByteBuffer(string: $0.content)
            return ClientSend(id: $0.id, conversation: nil, toUser: "\(tokens[$0.receiver].userID)", content: content)
                .text
        }
        var open = letters
        try await session.ask(frames) { frame in
            if case .accepted(let response) = frame, let place = open.firstIndex(where: { $0.id == response.id }) {
                ledger.accepted(response.id, for: open[place].receiver)
                accepted(open.remove(at: place), response.conversation)
            }
            return open.isEmpty
        }
    }

    /// Connects the phones that lack an accepted message, until none does or the time is up.
    func deliver(within seconds: Double) async throws {
        let start = BenchLoop.now
        repeat {
            let waiting = ledger.waiting
            if waiting.isEmpty { return }
            Console.progress("delivering to \(waiting.count) phones")
            _ = try await concurrently(waiting, width: Self.width) { try? await connect($0).close() }
            try await Task.sleep(for: .milliseconds(200))
        } while BenchLoop.seconds(since: start) < seconds
    }

    // MARK: Visits

    /// The client of a random server, as if the servers were behind a load balancer.
    private var anyClient: RoostClient { clients[Int.random(in: clients.indices)] }

    private func connect(_ user: Int, by client: RoostClient? = nil) async throws -> PhoneSession {
        try await PhoneSession(tokens[user], at: (client ?? anyClient).servers[0], tls: tls, ledger: ledger)
    }

    /// Opens a session as the user, lists their conversations, and reads a page of messages.
    func visit(as user: Int) async throws {
        let client = anyClient
        let token = tokens[user].token
        let session = try await connect(user, by: client)
        defer { session.close() }
        let listed = try await client.conversations(limit: Self.listed, token: token).conversations.count
        expect(listed, min(book.partners(of: user).count, Self.listed), "conversations in the list of", user)
        guard let conversation = histories[user] else { return }
        let read = try await client.history(of: conversation, size: Self.page, token: token).count
        expect(read, Self.page, "messages in the history of", user)
    }

    private func expect(_ found: Int, _ wanted: Int, _ what: String, _ user: Int) {
        if found != wanted { ledger.broke("\(found) of \(wanted) \(what) \(tokens[user].userID)") }
    }
}
