import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostCore
import RoostHTTPServer
import RoostModel
import RoostNode
import RoostProtocol
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostCluster
@testable import RoostServerTesting

/// What the dashboard asks of the admin port.
@Suite(.timeLimit(.minutes(5))) struct OverviewTests {
    private static func member(_ node: NodeID, _ state: RingMember.State = .active) -> RingMember {
        RingMember(node: node, host: "127.0.0.1", peerPort: 1, clientPort: 2, adminPort: 3, state: state)
    }

    @Test func allNodesAreInOneAnswer() async throws {
        try await TestServer.run { server in
            server.node.state.withLockedValue { state in
                state.view.ring = [
                    Self.member("node-1"), Self.member("node-2"), Self.member("node-3", .leaving),
                    Self.member("node-4", .removed),
                ]
                var partition = state.view.partitions[0]
                (partition.id, partition.leader) = (1, "node-2")
                state.view.partitions.append(partition)
                (partition.id, partition.leader) = (2, nil)
                state.view.partitions.append(partition)
                state.statuses["node-2"] = #"{"node_id":"node-2","answered":true,"links":[]}"#
            }
            let connection = try await server.connectAdmin()
            let overview = try await connection.call("GET", "/admin/overview")
            #expect(overview.object["node_id"] as? String == "node-1")
            #expect(overview.object["at"] as? Double == 1_700_000_000)
            let nodes = overview.object["nodes"] as? [[String: Any]] ?? []
            #expect(nodes.map { $0["node_id"] as? String } == ["node-1", "node-2", "node-3"])
            #expect(nodes.map { $0["answered"] as? Bool } == [true, true, false])
            #expect(nodes.last?.count == 2)

            // Each part is what its own call answers, but for the partitions that others lead.
            for part in ["cluster", "links"] {
                let alone = try await connection.call("GET", "/admin/\(part)").text
                #expect(overview.text.contains("\"\(part)\":\(alone)"))
            }
            let partitions = nodes.first?["partitions"] as? [[String: Any]]
            #expect(partitions?.map { $0["id"] as? Int } == [0, 2])
            let metrics = nodes.first?["metrics"] as? [String: Any] ?? [:]
            #expect(metrics["process_open_fds"] as? Double ?? 0 > 0)
            #expect(metrics["roost_core_loop_lag_worst_seconds"] as? Double == 0)
            #expect(metrics["roost_test"] == nil)
            let histogram = #""roost_test_seconds":{"buckets":[[0.001,2],[null,3]],"sum":0.5,"count":3}"#
            #expect(overview.text.contains(histogram))
        }
    }

    @Test func manyDashboardsCostNoMoreThanOne() async throws {
        try await TestServer.run { server in
            server.node.state.withLockedValue { $0.view.ring = [Self.member("node-1"), Self.member("node-2")] }
            let connection = try await server.connectAdmin()
            func look(after milliseconds: Int64) async throws -> Int {
                server.node.state.withLockedValue { $0.wall += milliseconds * 1_000 }
                #expect(try await connection.call("GET", "/admin/overview").status == 200)
                return server.node.state.withLockedValue { $0.statusesAsked }
            }
            #expect(try await look(after: 0) == 1)
            #expect(try await look(after: 249) == 1)
            #expect(try await look(after: 1) == 2)
        }
    }

    @Test func theLastHourOfEachNodeIsKept() async throws {
        try await TestServer.run { server in
            let history = MetricsHistory(services: server.services)
            func sample(after microseconds: Int64) async {
                server.node.state.withLockedValue { $0.wall += microseconds }
                await history.sample()
            }
            func nodes() async throws -> [[[String: Any]]] {
                let body = Data(try await history.gather().body.readableBytesView)
                let answer = try JSONSerialization.jsonObject(with: body) as? [String: [[String: Any]]]
                return answer?["nodes"]?.compactMap { $0["samples"] as? [[String: Any]] } ?? []
            }
            for _ in 0..<300 { await sample(after: MetricsHistory.interval) }
            server.node.state.withLockedValue { $0.view.ring = [Self.member("node-1"), Self.member("node-2")] }
            let alone = try await nodes()
            let times = alone.joined().compactMap { $0["at"] as? Double }
            #expect(alone.count == 1 && times == Array(stride(from: 1_700_000_895, through: 1_700_004_495, by: 15)))
            #expect(alone.first?.first?["metrics"] as? [String: Int] == ["roost_sessions": 4])

            // A clock that is set back leaves no samples of the future.
            await sample(after: -10 * MetricsHistory.interval)
            server.node.state.withLockedValue {
                $0.onReadAt = { _ in NodeHistoryRead().answer(ByteBuffer(string: #"[{"at":15,"metrics":{}}]"#)) }
            }
            #expect(try await nodes().map(\.count) == [MetricsHistory.maxSamples - 10, 1])
        }
    }

    @Test func theLatestLinesOfTheLogAreKept() async throws {
        try await TestServer.run { server in
            let connection = try await server.connectAdmin()
            // Each of these is audited.
            for number in 0...RecentLog.maxLines {
                _ = try await connection.call("DELETE", "/admin/reports/x/\(number)")
            }
            let answer = try await connection.call("GET", "/admin/log").text
            let lines = try JSONSerialization.jsonObject(with: Data(answer.utf8)) as? [[String: Any]] ?? []
            let paths = lines.compactMap { ($0["fields"] as? [String: String])?["path"] }
            #expect(paths == (1...RecentLog.maxLines).map { "/admin/reports/x/\($0)" })
        }
    }

    /// Where everything together would not fit a frame between nodes.
    @Test func theLongestPartsAreLeftOut() async throws {
        let node = FakeNode()
        node.state.withLockedValue { state in
            state.view.links = (0..<40_000).map { LinkInfo(node: NodeID("node-\($0)"), connected: true) }
        }
        try await TestServer.run(node: node) { server in
            let text = await HealthRoutes(services: server.services).ownStatus()
            let status = try JSONSerialization.jsonObject(with: Data(text.bytes.readableBytesView)) as? [String: Any]
            #expect(status?.keys.sorted() == ["answered", "cluster", "metrics", "node_id", "partitions"])
        }
    }

    @Test func fromAUserToAMessage() async throws {
        try await TestServer.run { server in
            var users: [UserID] = []
            for name in ["alice", "bob", "carol", "dave"] { users.append(try await server.user(name).id) }
            let (alice, members) = (users[0], users.sorted())
            let group = ConversationID(UUID128(high: 1, low: 1))
            let id = MessageID(UUID128(high: 4, low: 4))
            server.node.state.withLockedValue { state in
                state.conversations[group] = ConversationSnapshot(
                    id: group, type: .group, name: "Team", createdAt: 2_500_000, lastSeq: 7, memberCount: 4,
                    members: members.map { MemberSnapshot(user: $0, role: .member, current: true) })
                state.messages = [
                    Message(
                        id: id, conversation: group, seq: 7, number: 6, sender: alice,
                        originDevice: DeviceID(validated: "phone"), type: "text",
                        content: ByteBuffer(string: #""secret""#), sentAt: 2_500_000)
                ]
                state.onReadAll = { _, request in
                    guard let read = request.read as? BacklogSizesRead else { return nil }
                    return read.answer(read.conversations.map { BacklogSize(conversation: $0, count: 12) })
                }
            }
            let connection = try await server.connectAdmin()
            let list = try await connection.call("GET", "/admin/users/\(alice)/conversations?limit=1").object
            #expect(list["next_cursor"] is String)
            let conversation = (list["conversations"] as? [[String: Any]])?.first ?? [:]
            #expect(conversation["id"] as? String == group.description)
            #expect(conversation["type"] as? String == "group")
            #expect(conversation["name"] as? String == "Team")
            #expect(conversation["last_seq"] as? Int == 7)
            #expect(conversation["last_at"] as? Double == 2.5)
            #expect(conversation["member_count"] as? Int == 4)
            #expect(conversation["pending"] as? Int == 12)
            let shown = conversation["members"] as? [[String: Any]] ?? []
            #expect(shown.map { $0["user_id"] as? String } == members.prefix(3).map(\.description))
            #expect(shown.allSatisfy { ($0["username"] as? String)?.isEmpty == false })

            let path = "/admin/conversations/\(group)/messages"
            let messages = try await connection.call("GET", path)
            let expected = """
                {"messages":[{"id":"\(id)","seq":7,"number":6,"sender_id":"\(alice)","username":"alice",\
                "sent_at":2.500000,"type":"text","bytes":8,"deleted":false}]}
                """
            #expect(messages.text == expected)
            #expect(try await connection.call("GET", "\(path)?before=7").text == #"{"messages":[]}"#)
            #expect(try await connection.call("GET", "\(path)?before=0").status == 400)
        }
    }
}
