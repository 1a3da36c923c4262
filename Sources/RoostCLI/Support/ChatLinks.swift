internal import Foundation
internal import RoostClient
internal import RoostServer

/// Prints links into the web chat. Make it before asking for a code, so that no failure loses the code.
struct ChatLinks {
    private let clientURL: String

    init(_ client: AdminClient) async throws {
        clientURL = try await client.get("/admin/cluster")["client_url"]?.stringValue ?? ""
    }

    /// Returns a table with the link, its code and `details`, or else the time at which it expires.
    func lines(_ kind: String, _ answer: JSONValue, details: [[String]]? = nil) -> [String] {
        let code = answer["code"]?.stringValue ?? "?"
        let expires = answer["expires_at"]?.doubleValue.map { Date(timeIntervalSince1970: $0).formatted(.iso8601) }
        let rows: [[String]] = details ?? [["expires", expires ?? "never"]]
        return Console.table(["link", "\(clientURL)/#\(kind)=\(code)"], [["code", code]] + rows)
    }

    func warnIfLocal(_ options: AdminOptions) {
        guard !options.json, let host = ServerAddress(clientURL)?.host, ConfigFile.isLoopback(host) else { return }
        Console.note("This link works only on the node's machine. For others, set client_url in cluster.json.")
    }
}
