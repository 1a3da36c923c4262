internal import ArgumentParser
internal import Foundation
internal import NIOCore
internal import RoostClient
internal import RoostModel

struct WebSocketCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ws", abstract: "Open a live session: print what arrives, send what you type.",
        discussion: """
            Lines go to --conversation or --to:

            \(TerminalLine.usage)

            Each message in that conversation is printed with its number. On a terminal, other messages begin with \
            the name of their chat, and all printed messages count as read. If the connection is lost, the client \
            switches to another node. At the end of its input it waits up to 10 seconds until every line is answered \
            and every unread message is printed.
            """)

    @Option(name: [.long, .customLong("username")], help: "The user. Uses the token of their last login.")
    var user: String

    @Option(help: "The user's id, to check that the token belongs to it.")
    var userID: String?

    @Option(help: "Which of the user's devices this is: 1 to 64 letters, digits, '.', '_' or '-'.")
    var deviceID = "cli"

    @Option(help: "Send lines to this conversation (an id).")
    var conversation: String?

    @Option(help: "Send lines to this user (a name or an id).")
    var to: String?

    @Option(help: "Where a new device starts: all, now or UNIX seconds.")
    var start = "all"

    @Option(help: "Show when these users are online: names or ids, separated by commas.")
    var presence: String?

    @Flag(help: "Print the server's frames unchanged.")
    var json = false

    @Flag(help: "Keep listening when the input ends.")
    var stay = false

    @OptionGroup var servers: ServerOptions

    func run() async throws {
        guard let device = DeviceID(deviceID) else {
            throw Failure("--device-id: must be 1 to 64 letters, digits, '.', '_' or '-'", .usage)
        }
        let target = try target()
        let start = try startPosition()
        let urls = try servers.urls(others: true)
        let entry = try TokenStore.standard().require(user, servers: urls)
        guard let id = UserID(entry.userID) else {
            throw Failure("the stored token has no user id; log in again", .noPermission)
        }
        if let userID, UserID(userID) != id { throw Failure("--user-id is not \(user)'s id, which is \(id)", .usage) }

        Console.makeOutputPrivate()
        try await RoostClient.with(urls, tls: servers.configOptions.tls()) { client in
            let watched = try await watchedUsers(client, token: entry.token)
            let names = NameCache(client: client, token: entry.token)
            let chat = try await chat(with: target, of: id, client, token: entry.token, names: names)
            var options = SessionOptions()
            options.pingInterval = 5_000
            options.beginsWithFirstServer = true
            var observer: (@Sendable (ByteBuffer) -> Void)?
            if json { observer = { frame in Console.out(String(buffer: frame)) } }
            let token = AccessToken(token: entry.token, userID: id, expiresIn: entry.expires)
            let session = await client.connect(
                .token(token), device: device, start: start, options: options, frameObserver: observer)
            let printer = MessagePrinter(user: id, chat: chat?.id) { names[$0] }
            let terminal = SessionTerminal(
                session: session, client: client, token: entry.token, names: names, printer: printer,
                showsMessages: !json,
                watched: watched, chat: chat, stays: stay)
            do {
                if try await terminal.run() { throw ExitCode.failure }
            } catch let error as RoostError where error.code == .unauthorized {
                throw Failure("\(error): run roost login again", .noPermission)
            }
        }
    }

    private func target() throws -> SendTarget? {
        switch (conversation, to) {
        case (nil, nil): return nil
        case (let text?, nil):
            guard let id = ConversationID(text) else { throw Failure("--conversation is not an id", .usage) }
            return .conversation(id)
        case (nil, let name?): return UserID(name).map { .user($0) } ?? .username(name)
        default: throw Failure("--conversation and --to cannot be combined", .usage)
        }
    }

    private func chat(
        with target: SendTarget?, of own: UserID, _ client: RoostClient, token: String, names: NameCache
    ) async throws -> Chat? {
        guard let target else { return nil }
        var chat: Chat
        switch target {
        case .conversation(let id): chat = Chat(target: target, id: id, members: [:])
        case .user(let other): chat = Chat(target: target, id: ConversationID(direct: own, other), members: [:])
        case .username(let name):
            let other = try await client.user(named: name, token: token)
            chat = Chat(
                target: .user(other.userID), id: ConversationID(direct: own, other.userID),
                members: [other.userID: other.username])
            names.remember(other.markedName, for: other.userID)
        }
        // Only to show names. A missing permission is reported on the first send.
        for member in (try? await client.conversation(chat.id, token: token))?.members ?? []
        where !member.username.isEmpty {
            chat.members[member.userID] = member.username
            names.remember(member.markedName, for: member.userID)
        }
        return chat
    }

    /// By their ids, as they were written.
    private func watchedUsers(_ client: RoostClient, token: String) async throws -> [UserID: String] {
        var users: [UserID: String] = [:]
        for word in (presence ?? "").split(separator: ",") {
            let name = String(word)
            if let id = UserID(name) {
                users[id] = try await client.users([id], token: token).first?.markedName ?? name
            } else {
                let found = try await client.user(named: name, token: token)
                users[found.userID] = found.markedName
            }
        }
        return users
    }

    private func startPosition() throws -> SessionStart {
        if start == "all" { return .all }
        if start == "now" { return .now }
        guard let time = SinceExpression.parse(start, now: Date().timeIntervalSince1970) else {
            throw Failure("--start: must be all, now or UNIX seconds", .usage)
        }
        return .at(time)
    }
}
