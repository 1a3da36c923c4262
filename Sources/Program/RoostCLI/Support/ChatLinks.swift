internal import Foundation
internal import RoostClient
internal import RoostConfig

/// Formats links to the web chat that carry a code, such as an invite. Create this value before requesting the code:
/// its initialiser can fail, and a code cannot be shown again.
struct ChatLinks {
    private let clientURL: String

    init(_ client: AdminClient) async throws {
        clientURL = try await client.get("/admin/cluster")["client_url"]?.stringValue ?? ""
    }

    func link(_ kind: String, _ response: JSONValue) -> String {
        "\(clientURL)/#\(kind)=\(response["code"]?.stringValue ?? "?")"
    }

    /// Returns a table with the link, its code and `details`. Without `details`, the last row says when the link
    /// expires.
    func lines(_ kind: String, _ response: JSONValue, details: [[String]]? = nil) -> [String] {
        let code = response["code"]?.stringValue ?? "?"
        let expires = response["expires_at"]?.doubleValue.map { Date(timeIntervalSince1970: $0).formatted(.iso8601) }
        let rows: [[String]] = details ?? [["expires", expires ?? "never"]]
        return Console.table(["link", link(kind, response)], [["code", code]] + rows)
    }

    func warnIfLocal(_ options: AdminOptions) {
        guard !options.json, let host = ServerAddress(clientURL)?.host, ConfigFile.isLoopback(host) else { return }
        Console.note("This link works only on the node's machine. For others, set client_url in cluster.json.")
    }
}
