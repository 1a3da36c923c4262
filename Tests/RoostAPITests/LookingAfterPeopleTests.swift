import Foundation
import Logging
import NIOConcurrencyHelpers
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostServerTesting

/// What operators do to accounts and reported messages.
@Suite(.timeLimit(.minutes(5))) struct LookingAfterPeopleTests {
    private let group = ConversationID(UUID128(high: 1, low: 1))

    @Test func aDemotedAdminsTokenEndsAtOnce() async throws {
        let log = LogLines()
        try await TestServer.run(logger: Logger(label: "audit") { _ in log }) { server in
            let (admin, client) = (try await server.connectAdmin(), try await server.connect())
            let ada = try await server.user("ada")
            func set(_ role: String, of user: String = "ada") async throws -> Int {
                try await admin.call("PUT", "/admin/users/\(user)/role", body: #"{"role":"\#(role)"}"#).status
            }
            func look(with token: String) async throws -> Int {
                try await client.call("GET", "/api/presence/nodes?user_ids=ada", token: token).status
            }
            #expect(try await set("admin", of: ada.id.description) == 200)
            #expect(try await look(with: ada.token) == 403, "the role counts from the next login")
            let token = try await server.token(of: ada.id)
            #expect(try await look(with: token) == 200)
            #expect(try await set("user") == 200)
            #expect(try await look(with: token) == 401)
            #expect(try await look(with: server.token(of: ada.id)) == 403)
            #expect(try await set("king") == 400)
            #expect(try await set("admin", of: "nobody") == 404)
            #expect(log.all.map { $0["what"] } == ["role=admin", "role=user", nil, "role=admin"])
        }
    }

    @Test func aSearchBeginsWithWhoeverHasExactlyThatName() async throws {
        try await TestServer.run { server in
            for name in ["bob", "abbob", "Zebob", "ada", "花子"] { _ = try await server.user(name) }
            let ada = UserID(foldedUsername: "ada")
            server.node.state.withLockedValue { $0.accounts[ada]?.profile.name = "آدا" }
            let admin = try await server.connectAdmin()
            func find(_ query: String, _ field: String = "username") async throws -> [String?] {
                try await admin.call("GET", "/admin/users?\(query)").array.map { $0[field] as? String }
            }
            #expect(try await find("q=+bob+") == ["bob", "abbob", "Zebob"])
            #expect(try await find("q=bob&limit=1") == ["bob"])
            #expect(try await find("q=%E8%8A%B1") == ["花子"])
            #expect(try await find("q=\(ada)", "name") == ["آدا"])
            for query in ["q=", "q=+", "q=bob&after=\(ada)", "q=" + String(repeating: "x", count: 1_025)] {
                #expect(try await admin.call("GET", "/admin/users?\(query)").status == 400)
            }
        }
    }

    @Test func reportsAreCountedByMessage() async throws {
        try await TestServer.run { server in
            server.node.state.withLockedValue { state in
                state.reports = [(7, "ada"), (9, "ada"), (7, "bob")].enumerated().map { time, report in
                    MessageReport(
                        conversation: group, seq: report.0, reporter: UserID(foldedUsername: report.1), reason: "",
                        reportedAt: Int64(time))
                }
            }
            let admin = try await server.connectAdmin()
            for (query, counts) in [("", [2, 1, 2]), ("?limit=1", [2]), ("?limit=0", [])] {
                let answer = try await admin.call("GET", "/admin/reports\(query)").object
                #expect(answer["count"] as? Int == 3 && answer["message_count"] as? Int == 2)
                #expect((answer["reports"] as? [[String: Any]])?.map { $0["reporter_count"] as? Int } == counts)
            }
            #expect(try await admin.call("GET", "/admin/reports?limit=101").status == 400)
        }
    }

    @Test(arguments: [(CommandResult.done, 200), (.rejected(.unknownMessage), 404), (.rejected(.unavailable), 503)])
    func reportsAreClosedOnlyOnceTheirMessageIsDeleted(result: CommandResult, status: Int) async throws {
        try await TestServer.run { server in
            server.node.state.withLockedValue { $0.onPropose = { $0.sending == nil ? nil : result } }
            let answer = try await server.connectAdmin().call("DELETE", "/admin/conversations/\(group)/messages/7")
            #expect(answer.status == status)
            let proposals = server.node.state.withLockedValue { $0.proposals }
            #expect(proposals.first?.sending?.change?.target == 7)
            #expect(
                Array(proposals.dropFirst()) == (status == 200 ? [Command(CloseReportsCommand(of: 7, in: group))] : []))
        }
    }
}
