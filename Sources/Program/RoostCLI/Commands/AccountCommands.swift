internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostModel

struct RegisterCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "register", abstract: "Create an account.")

    @Option(name: [.long, .customLong("user")], help: "The account's name.")
    var username: String
    @OptionGroup var account: AccountOptions
    @OptionGroup var servers: ServerOptions

    func run() async throws {
        let answer = try await account.ask("/register", as: username, servers)
        let values = try? JSONDecoder().decode(JSONValue.self, from: Data(answer))
        account.show(answer, "registered \(username), user id \(values?["user_id"]?.stringValue ?? "?")")
    }
}

struct LoginCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "login", abstract: "Log in and keep the token for `roost ws` and `roost call`.")

    @Option(name: [.long, .customLong("user")], help: "The account's name. Give either this or --link.")
    var username: String?
    @OptionGroup var account: AccountOptions
    @Option(help: "A code of your second factor, or a recovery code. If you need one, you are asked for it.")
    var code: String?
    @Option(
        help: ArgumentHelp("Log in without a password, by the code that a signed-in device shows.", valueName: "code"))
    var link: String?
    @Option(help: "With --link: the only device id with which the token connects (default: cli, as for `roost ws`).")
    var deviceID: String?
    @OptionGroup var servers: ServerOptions

    func run() async throws {
        let (username, answer) =
            if let link { try await logIn(withLinkCode: link) } else { try await logInWithPassword() }
        guard let token = try? JSONDecoder().decode(AccessToken.self, from: Data(answer)) else {
            throw Failure("the server's answer can't be read")
        }
        try TokenStore.standard().save(
            TokenStore.Entry(
                username: username, userID: token.userID.description, token: token.token,
                expires: Date().timeIntervalSince1970 + token.expiresIn, servers: try servers.urls(others: true)))
        if account.json { Console.makeOutputPrivate() }
        account.show(answer, "logged in as \(username), user id \(token.userID)")
    }

    private func logInWithPassword() async throws -> (username: String, answer: [UInt8]) {
        guard let username else { throw Failure("give --username, or --link with a signed-in device's code", .usage) }
        try require(deviceID == nil, "--device-id needs --link")
        let fields = try account.fields(of: username, isNew: false)
        let answer = try await RoostClient.with(servers.urls(others: false), tls: servers.configOptions.tls()) {
            try await TerminalLogin(client: $0, fields: fields).run(code: code)
        }
        return (username, answer)
    }

    private func logIn(withLinkCode linkCode: String) async throws -> (username: String, answer: [UInt8]) {
        try require(
            [username, account.password, account.role, code].allSatisfy { $0 == nil },
            "--link takes no --username, --password or --code: the other device vouches for you")
        // People also paste the whole link of the QR code.
        let bareCode = linkCode.split(separator: "#link=").last.map(String.init) ?? linkCode
        return try await RoostClient.with(servers.urls(others: false), tls: servers.configOptions.tls()) {
            try await TerminalDeviceLink(client: $0, code: bareCode, deviceID: deviceID ?? "cli").run()
        }
    }
}

struct LogoutCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logout", abstract: "End the token that `roost login` has kept, and forget it.")

    @Option(name: [.long, .customLong("user")], help: "The account's name.")
    var username: String
    @Flag(help: "Also log out all other devices of the account.")
    var everywhere: Bool = false
    @OptionGroup var servers: ServerOptions

    func run() async throws {
        let store = TokenStore.standard()
        let entry = try store.require(username, servers: servers.urls(others: true))
        let body = Array(Console.json(["everywhere": everywhere]).utf8)
        let answer = try await RoostClient.with(servers.urls(others: false), tls: servers.configOptions.tls()) {
            try await $0.call("POST", "/logout", token: entry.token, body: body)
        }
        // A token that has ended already needs only to be forgotten, but it cannot end any others.
        guard answer.isSuccess || answer.status == 401 && !everywhere else {
            throw Failure(APICoding.error(of: answer))
        }
        try store.remove(entry)
        Console.out("logged out \(username)\(everywhere ? " everywhere" : "")")
    }
}

struct AccountOptions: ParsableArguments {
    @Option(help: "The password. If you leave it out, you are asked for it.")
    var password: String?

    @Option(help: .hidden)
    var role: String?

    @Flag(help: "Print the server's response unchanged.")
    var json = false

    /// Returns the body of a successful response.
    func ask(_ target: String, as username: String, _ servers: ServerOptions) async throws -> [UInt8] {
        let body = try JSONEncoder().encode(fields(of: username, isNew: true))
        return try await servers.call("POST", target, token: nil, body: Array(body))
    }

    func fields(of username: String, isNew: Bool) throws -> [String: String] {
        var body = ["username": username, "password": try Self.password(given: password, isNew: isNew)]
        if let role { body["role"] = role }
        return body
    }

    func show(_ answer: [UInt8], _ text: String) { Console.out(json ? String(decoding: answer, as: UTF8.self) : text) }

    /// Returns the given password, or asks for one. A new password must be typed twice, because nobody sees a typo.
    static func password(given: String?, isNew: Bool) throws -> String {
        if let given { return given }
        let entered = try readHidden("Password: ")
        guard try !isNew || readHidden("The same again: ") == entered else {
            throw Failure("the two passwords differ; nothing was changed", .usage)
        }
        return entered
    }

    private static func readHidden(_ prompt: String) throws -> String {
        guard isatty(0) == 1, let entered = getpass(prompt) else { throw Failure("--password is missing", .usage) }
        return String(cString: entered)
    }
}
