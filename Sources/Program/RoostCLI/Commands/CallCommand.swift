internal import ArgumentParser
internal import Foundation
internal import RoostClient

struct CallCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "call", abstract: "Make one HTTP request as a user, and print the response.",
        discussion: "Uses the token of the last login. Example: "
            + "roost call --user alice --endpoint \"sync?user_id=…\" --since \"10 minutes ago\"")

    @Option(name: [.long, .customLong("username")], help: "The user who makes the request.")
    var user: String

    @Option(help: "Path and query after /api/.")
    var endpoint: String

    @Option(help: "get, post, put, patch or delete.")
    var method = "get"

    @Option(help: "The request body, as JSON.")
    var body: String?

    @Option(help: "Adds since= to the query: UNIX seconds, or \"N seconds|minutes|hours|days ago\".")
    var since: String?

    @OptionGroup var servers: ServerOptions

    func run() async throws {
        let method = method.uppercased()
        guard ["GET", "POST", "PUT", "PATCH", "DELETE"].contains(method) else {
            throw Failure("--method: \"\(self.method)\" is not a method", .usage)
        }
        if let body, (try? JSONDecoder().decode(JSONValue.self, from: Data(body.utf8))) == nil {
            throw Failure("--body is not JSON", .usage)
        }
        let now = Date().timeIntervalSince1970
        var target = endpoint.hasPrefix("/") ? endpoint : "/" + endpoint
        if target.hasPrefix("/api/") { target.removeFirst(4) }
        if let since {
            guard let time = SinceExpression.parse(since, now: now) else {
                throw Failure("--since: \"\(since)\" is neither UNIX seconds nor \"N minutes ago\"", .usage)
            }
            target += (target.contains("?") ? "&" : "?") + String(format: "since=%.6f", min(time, 9e12))
        }
        target = target.utf8.map { $0 < 0x80 ? String(UnicodeScalar($0)) : String(format: "%%%02X", $0) }.joined()
        guard target.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) else {
            throw Failure("--endpoint must be percent-encoded", .usage)
        }
        let entry = try TokenStore.standard().require(user, servers: servers.urls(others: true))
        let answer = try await servers.call(method, target, token: entry.token, body: body.map { Array($0.utf8) })
        Console.makeOutputPrivate()
        Console.out(String(decoding: answer, as: UTF8.self))
    }
}
