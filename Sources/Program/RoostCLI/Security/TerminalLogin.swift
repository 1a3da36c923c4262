internal import ArgumentParser
internal import Foundation
internal import RoostClient

/// Logs in from the terminal. If the account requires it, this also asks for a second factor's code, or sets up a
/// second factor. Prompts are printed to standard error.
struct TerminalLogin {
    private static let maxTries: Int = 3
    /// The width of the light border that scanners need around a QR code, in modules (the code's squares).
    private static let margin: Int = 4

    let client: RoostClient
    /// The fields of the login request, apart from the second factor's code.
    let fields: [String: String]

    /// Logs in, and returns the body of the response that has a token with full rights.
    func run(code: String?) async throws -> [UInt8] {
        let response: [UInt8]
        do {
            response = try await logIn(code: code)
        } catch let error as RoostError where error.code == .codeRequired {
            guard Console.isInteractive else {
                throw Failure(
                    "this account has a second factor: give its code, or a recovery code, with --code", .noPermission)
            }
            return try await askingForCode("Code, or a recovery code") { try await logIn(code: $0) }
        }
        guard let token = try? JSONDecoder().decode(AccessToken.self, from: Data(response)), token.mustEnrol else {
            return response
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
        return try await request("POST", "/login", body, token: nil)
    }

    private func enrol(token: String) async throws -> [UInt8] {
        let factor = try await client.beginSecondFactor(password: fields["password"] ?? "", token: token)
        Console.note("This team requires a second factor. Scan this with an authenticator app, or type in the key.")
        // If the node cannot make the QR code, the user can still type in the key.
        if let drawn = try? await request("POST", "/qr-code", ["text": factor.uri], token: token),
            let rows = try? JSONDecoder().decode(JSONValue.self, from: Data(drawn))["rows"]?.arrayValue
        {
            Console.write(Self.picture(of: rows.compactMap(\.stringValue)), to: STDERR_FILENO)
        }
        Console.note("Key: \(factor.key)")
        let response = try await askingForCode("Code from the app") {
            try await request("PUT", "/me/totp", ["code": $0], token: token)
        }
        let confirmed = try JSONDecoder().decode(ConfirmedFactor.self, from: Data(response))
        Console.note(
            "Keep these recovery codes safe. Each works once in place of a code, and they are not shown again.")
        for code in confirmed.recoveryCodes { Console.note("  \(code)") }
        guard confirmed.token != nil else { throw Failure("the second factor is on: log in again", .unavailable) }
        return response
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

    private func request(_ method: String, _ target: String, _ body: [String: String], token: String?) async throws
        -> [UInt8]
    {
        let response = try await client.call(method, target, token: token, body: Array(JSONEncoder().encode(body)))
        guard response.isSuccess else { throw APICoding.error(of: response) }
        return response.body
    }

    /// Draws a QR code with two of its rows in each line of text. It is black on white, whatever the terminal's theme
    /// is.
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
