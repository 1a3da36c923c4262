import NIOConcurrencyHelpers
import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import Testing

@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct SearchAPITests {
    private func page(_ times: [Int64], reached: Int64? = nil) -> SearchPage {
        SearchPage(
            messages: times.map {
                Message(
                    id: MessageID(UUID128(high: 1, low: UInt64($0))),
                    conversation: ConversationID(UUID128(high: 2, low: 2)),
                    seq: UInt64($0), sender: UserID(UUID128(high: 3, low: 3)),
                    originDevice: DeviceID(validated: "phone"),
                    type: "text", content: ByteBuffer(string: "\"hi\""), sentAt: $0)
            }, reached: reached)
    }

    private func seqs(_ answer: TestResponse) -> [Int] {
        (answer.object["messages"] as? [[String: Any]] ?? []).compactMap { $0["seq"] as? Int }
    }

    @Test func pagesEndWhereOnePartitionHasStopped() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            let pages = [page([9, 7], reached: 7), page([8, 3])]
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, request in
                    guard let read = request.read as? SearchRead, read.user == ada.id, read.text == "h\"i" else {
                        return nil
                    }
                    return partition.value < 2 && read.before == .max ? read.answer(pages[Int(partition.value)]) : nil
                }
            }
            let first = try await connection.call("GET", "/api/search?q=h%22i&limit=2", token: ada.token)
            #expect(seqs(first) == [9, 8] && first.object["next_cursor"] as? String == "8", "\(first.text)")
            let more = try await connection.call("GET", "/api/search?q=h%22i&limit=10", token: ada.token)
            #expect(seqs(more) == [9, 8, 7] && more.object["next_cursor"] as? String == "7", "\(more.text)")
            let rest = try await connection.call("GET", "/api/search?q=h%22i&cursor=7", token: ada.token)
            #expect(rest.text == #"{"messages":[],"next_cursor":null}"#)
        }
    }

    @Test func whatIsTooMuchWorkIsRefused() async throws {
        try await TestServer.run { server in
            let ada = try await server.user("ada")
            let connection = try await server.connect()
            let tooMany = (0..<65).map { "\($0)" }.joined(separator: "%20")
            for query in [
                "", "q=", "q=%22*", "q=\(String(repeating: "a", count: 257))", "q=\(tooMany)", "q=a&limit=51",
            ] {
                let answer = try await connection.call("GET", "/api/search?\(query)", token: ada.token)
                #expect(answer.status == 400, "\(query): \(answer.text)")
            }
            #expect(try await connection.call("GET", "/api/search?q=a").status == 401)
        }
    }

    @Test func itCanBeSwitchedOff() async throws {
        try await TestServer.run(node: FakeNode { $0.searches = false }) { server in
            let ada = try await server.user("ada")
            let answer = try await server.connect().call("GET", "/api/search?q=hi", token: ada.token)
            #expect(answer.status == 404 && answer.code == "search_off")
        }
    }
}
