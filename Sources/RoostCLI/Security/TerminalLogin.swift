internal import ArgumentParser
internal import Foundation
internal import RoostClient

/// Logs in, and asks for a code or adds a second factor if the account needs that. It talks on standard error.
struct TerminalLogin {
    private static let maxTries: Int = 3
    /// Scanners need this many light modules around a QR code.
    private static let margin: Int = 4

    let client: RoostClient
    /// The body of the login, without a code.
    let fields: [String: String]

    /// Returns the body of a response with a full token.
    func run(code: String?) async throws -> [UInt8] {
        let answer: [UInt8]
        do {
            answer = try await logIn(code: code)
        } catch let error as RoostError where error.code == .codeRequired {
            guard Console.isInteractive else {
                throw Failure(
                    "this account has a second factor: give its code, or a recovery code, with --code", .noPermission)
            }
            return try await askingForCode("Code, or a recovery code") { try await logIn(code: $0) }
        }
        guard let token = try? JSONDecoder().decode(AccessToken.self, from: Data(answer)), token.mustEnrol else {
            return answer
        }
        guard Console.isInteractive else {
            throw Failure(
                "this team requires a second factor: add one in the chat, or run roost login at a terminal",
                .noPermission)
        }
        return try await enrol(token: token.token)
    }

    private func logIn(code: String?) async throws -> [UInt8] {
        var body = fields
        body["code"] = code
        return try await call("POST", "/login", body, token: nil)
    }

    private func enrol(token: String) async throws -> [UInt8] {
        let factor = try await client.beginSecondFactor(password: fields["password"] ?? "", token: token)
        Console.note("This team requires a second factor. Scan this with an authenticator app, or type in the key.")
        // The key is enough if the node cannot draw the code.
        if let drawn = try? await call("POST", "/qr-code", ["text": factor.uri], token: token),
            let rows = try? JSONDecoder().decode(JSONValue.self, from: Data(drawn))["rows"]?.arrayValue
        {
            Console.write(Self.picture(of: rows.compactMap(\.stringValue)), to: STDERR_FILENO)
        }
        Console.note("Key: \(factor.key)")
        let answer = try await askingForCode("Code from the app") {
            try await call("PUT", "/me/totp", ["code": $0], token: token)
        }
        let confirmed = try JSONDecoder().decode(ConfirmedFactor.self, from: Data(answer))
        Console.note(
            "Keep these recovery codes safe. Each works once in place of a code, and they are not shown again.")
        for code in confirmed.recoveryCodes { Console.note("  \(code)") }
        guard confirmed.token != nil else { throw Failure("the second factor is on: log in again", .unavailable) }
        return answer
    }

    private func askingForCode(_ question: String, use: (String) async throws -> [UInt8]) async throws -> [UInt8] {
        for _ in 1..<Self.maxTries {
            do {
                return try await use(Console.ask(question))
            } catch let error as RoostError where [.wrongCode, .codeRequired].contains(error.code) {
                Console.note(error.detail)
            }
        }
        return try await use(Console.ask(question))
    }

    private func call(_ method: String, _ target: String, _ body: [String: String], token: String?) async throws
        -> [UInt8]
    {
        let answer = try await client.call(method, target, token: token, body: Array(JSONEncoder().encode(body)))
        guard answer.isSuccess else { throw APICoding.error(of: answer) }
        return answer.body
    }

    /// Draws two rows of modules in each line, black on white whatever the terminal's theme is.
    private static func picture(of rows: [String]) -> String {
        let modules: [[Character]] = rows.map { Array($0) }
        func bit(_ x: Int, _ y: Int) -> Int {
            modules.indices.contains(y) && modules[y].indices.contains(x) && modules[y][x] == "1" ? 1 : 0
        }
        let blocks: [Character] = [" ", "▀", "▄", "█"]
        let start = -margin
        let end = rows.count + margin
        var text = ""
        for y in stride(from: start, to: end, by: 2) {
            text += "\u{1b}[38;5;16;48;5;231m"
            for x in start..<end { text.append(blocks[bit(x, y) + 2 * bit(x, y + 1)]) }
            text += "\u{1b}[0m\n"
        }
        return text
    }
}
