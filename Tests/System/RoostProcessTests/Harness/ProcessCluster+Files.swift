import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessCluster {
    func data(of node: Int) -> String { "\(directory)/data/\(nodes[node].id)" }

    func copy(of id: String, at node: Int) -> URL? {
        (0..<2).map { URL(fileURLWithPath: "\(data(of: node))/files/\($0)/\(id)") }
            .first { FileManager.default.fileExists(atPath: $0.path) }
    }

    func announce(_ size: Int, by account: Account) async throws -> (id: String, url: String) {
        let body = #"{"name":"digits.txt","type":"text/plain","size":\#(size)}"#
        let json = try await served { try await api(0, "POST", "files", body: body, token: account.token) }.json
        return (try #require(json["file_id"].string), try #require(json["upload"]["url"].string))
    }

    func locate(_ id: String, for account: Account) async throws -> HTTPResult {
        try await served { try await api(0, "GET", "files/\(id)", token: account.token) }
    }

    /// A signed address, at any node.
    func transfer(
        _ node: Int, _ method: String, _ url: String, body: String? = nil, headers: [String: String] = [:]
    ) async throws -> HTTPResult {
        let target = String(url.trimmingPrefix(/http:..[^\/]+/))
        return try await served {
            try await HTTP.call(port: nodes[node].clientPort, method, target, body: body, headers: headers)
        }
    }

    func say(_ fields: String, in conversation: String, by account: Account) async throws {
        let (session, id) = (try await live(account, "phone", at: 0), newID())
        defer { session.drop() }
        try session.text(#"{"id":"\#(id)","conversation_id":"\#(conversation)",\#(fields)}"#)
        #expect(try await session.answer(to: id)["op"].string == "accepted")
    }
}
