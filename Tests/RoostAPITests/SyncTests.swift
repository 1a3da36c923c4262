import NIOConcurrencyHelpers
import NIOCore
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostCore
@testable import RoostHTTPServer
@testable import RoostProtocol
@testable import RoostServerTesting
@testable import RoostSystem

/// What leaders answer to the steps of a sync, over messages in memory.
private struct Leaders: Sendable {
    var messages: [PartitionID: [Message]] = [:]

    mutating func send(_ conversation: UInt64, _ seq: UInt64, at time: Int64, in partition: PartitionID) {
        messages[partition, default: []].append(
            Message(
                id: MessageID(UUID128(high: conversation, low: seq)),
                conversation: ConversationID(UUID128(high: 0, low: conversation)), seq: seq,
                sender: UserID(foldedUsername: "bob"), originDevice: DeviceID(validated: "d"), type: "text",
                content: ByteBuffer(string: "1"), sentAt: time))
    }

    func answer(_ partition: PartitionID, _ request: SyncRequest) -> SyncReply {
        let all = (messages[partition] ?? []).sorted { ($0.conversation, $0.seq) < ($1.conversation, $1.seq) }
        let through = request.through ?? all.map(\.sentAt).max() ?? 0
        let left = all.filter { message in
            let isBehind = request.place.map { ($0.conversation, $0.seq) < (message.conversation, message.seq) } ?? true
            let isWanted = request.conversations.isEmpty || request.conversations.contains(message.conversation)
            return isBehind && isWanted && message.sentAt > request.after && message.sentAt <= through
        }
        let part = Array(left.prefix(Int(request.limit)))
        var next: SyncRequest.Place?
        if part.count < left.count, let first = left.first {
            next = .init(conversation: part.last?.conversation ?? first.conversation, seq: part.last?.seq ?? 0)
        }
        return SyncReply(messages: part, through: through, next: next)
    }
}

@Suite(.timeLimit(.minutes(5))) struct SyncTests {
    @Test func cursorsReadBack() throws {
        var cursor = SyncCursor(partitions: 3)
        let place = SyncRequest.Place(conversation: ConversationID(UUID128(high: .max, low: 5)), seq: 300)
        for (partition, through) in [(0, 127), (1, 128), (2, Int64.max)] as [(PartitionID, Int64)] {
            cursor.take(SyncReply(messages: [], through: through, next: nil), of: partition)
            #expect(SyncCursor(cursor.bytes, partitions: 3) == cursor)
        }
        #expect(cursor.covered == [127, 128, .max])
        cursor.take(SyncReply(messages: [], through: 400, next: place), of: 1)
        #expect(cursor.step == .init(partition: 1, through: 400, place: place))
        #expect(SyncCursor(cursor.bytes, partitions: 3) == cursor)
        #expect(SyncCursor(cursor.bytes, partitions: 4) == nil)
        #expect(SyncCursor(cursor.bytes, partitions: 2) == nil)
        for wrong in [[], [1], [2], [2, 0x80], cursor.bytes + [0x80], [2] + Array(repeating: 0xff, count: 500)] {
            #expect(SyncCursor(wrong, partitions: 3) == nil, "\(wrong)")
        }
    }

    @Test(arguments: [
        ("0", 0), ("1700000000", 1_700_000_000_000_000), ("1700000000.123456", 1_700_000_000_123_456),
        ("1795375687.480675", 1_795_375_687_480_675), ("1700000000.9999995", 1_700_000_001_000_000),
        ("-1.5", -1_500_000), ("1e3", 1_000_000_000),
    ])
    func sinceIsExactToTheMicrosecond(_ text: String, _ expected: Int64) throws {
        #expect(try SyncRoutes.since(text) == expected)
    }

    @Test(arguments: ["x", "nan", "inf", "1e300", "1,5"])
    func otherTimesAreRefused(_ text: String) {
        #expect(throws: Problem.self) { try SyncRoutes.since(text) }
    }

    /// Whatever the pages hold, all of them together have each message once, also what comes while they are read.
    @Test(arguments: [1, 2, 5, 1_000]) func pagesHaveEverythingOnce(limit: Int) async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let leaders = NIOLockedValueBox(Leaders())
            leaders.withLockedValue { leaders in
                for number in 0..<12 as Range<UInt64> {
                    leaders.send(number % 5, number, at: 100 + Int64(number), in: PartitionID(UInt16(number % 3)))
                }
            }
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, request in
                    guard let request = request.read as? SyncRequest else { return nil }
                    return request.answer(leaders.withLockedValue { $0.answer(partition, request) })
                }
            }
            let connection = try await server.connect()
            var cursor = ""
            var found: [String] = []
            for round in 0..<100 {
                let path = "/api/sync?limit=\(limit)&cursor=\(cursor)"
                let page = try await connection.call("GET", path, token: alice.token).object
                let groups = page["synced"] as? [[String: Any]] ?? []
                let ids = groups.flatMap { $0["messages"] as? [[String: Any]] ?? [] }.compactMap { $0["id"] as? String }
                #expect(ids.count <= limit)
                found += ids
                cursor = try #require(page["next_cursor"] as? String)
                if round == 0 { leaders.withLockedValue { $0.send(0, 100, at: 500, in: 0) } }
                if ids.isEmpty {
                    #expect(page["more"] as? Bool == false)
                    break
                }
            }
            #expect(found.count == 13 && Set(found).count == 13)
        }
    }

    @Test func theCursorOfAPartialAnswerLeadsToTheRest() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            var leaders = Leaders()
            for number in 0..<3 as Range<UInt64> { leaders.send(number, 1, at: 100, in: PartitionID(UInt16(number))) }
            let connection = try await server.connect()
            var cursor = ""
            for (down, expected) in [(1, 2), (1, 0), (nil, 1), (nil, 0)] as [(PartitionID?, Int)] {
                server.node.state.withLockedValue {
                    $0.onReadAll = { [leaders] partition, request in
                        guard let request = request.read as? SyncRequest else { return nil }
                        if partition == down { return .failure(.unavailable) }
                        return request.answer(leaders.answer(partition, request))
                    }
                }
                let path = "/api/sync?partial=true&cursor=\(cursor)"
                let page = try await connection.call("GET", path, token: alice.token).object
                #expect((page["synced"] as? [Any])?.count == expected)
                #expect((page["incomplete"] as? Bool == true) == (down != nil))
                cursor = try #require(page["next_cursor"] as? String)
            }
        }
    }

    /// What a page costs is one question to each partition, and the reads that fill it.
    @Test func aCallCostsItsPage() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let asked = NIOLockedValueBox<[SyncRequest]>([])
            var leaders = Leaders()
            for number in 0..<9_000 as Range<UInt64> {
                leaders.send(number, 1, at: 2_000_000 + Int64(number), in: PartitionID(UInt16(number % 4)))
            }
            server.node.state.withLockedValue {
                $0.onReadAll = { [leaders] partition, request in
                    guard let request = request.read as? SyncRequest else { return nil }
                    asked.withLockedValue { $0.append(request) }
                    return request.answer(leaders.answer(partition, request))
                }
            }
            let connection = try await server.connect()
            let path = "/api/sync?user_id=\(alice.id)&since=1.5&limit=1"
            let first = try await connection.call("GET", path, token: alice.token)
            #expect((first.object["synced"] as? [Any])?.count == 1)
            #expect(first.object["more"] as? Bool == true)
            let requests = asked.withLockedValue { asked in
                defer { asked = [] }
                return asked
            }
            #expect(requests.map(\.limit) == [0, 0, 0, 0, 1])
            #expect(requests.allSatisfy { $0.user == alice.id && $0.after == 1_499_999 })
            let cursor = try #require(first.object["next_cursor"] as? String)
            let bytes = try #require(Base64URL.decode(cursor.utf8))
            #expect(SyncCursor(Array(bytes), partitions: 4) == nil, "a client can read when others have written")
            // It goes on where it was, and asks the others only when they are next.
            _ = try await connection.call("GET", path + "&cursor=\(cursor)", token: alice.token)
            #expect(asked.withLockedValue { $0.map(\.limit) } == [1])

            let wanted = ConversationID(UUID128(high: 0, low: 7))
            let one = try await connection.call(
                "GET", "/api/sync?conversations=\(wanted)&limit=9", token: alice.token)
            #expect((one.object["synced"] as? [Any])?.count ?? 9 <= 1)
            #expect(one.object["more"] as? Bool == false)

            for wrong in ["?cursor=zzz", "?limit=1001"] {
                #expect(try await connection.call("GET", "/api/sync" + wrong, token: alice.token).status == 400)
            }
            let foreign = "/api/sync?user_id=\(UserID(foldedUsername: "bob"))"
            #expect(try await connection.call("GET", foreign, token: alice.token).status == 403)
        }
    }
}

@Suite struct TimestampTests {
    @Test(arguments: [
        (0, "1970-01-01T00:00:00.000000Z"), (-1, "1969-12-31T23:59:59.999999Z"),
        (951_782_400_000_000, "2000-02-29T00:00:00.000000Z"),
        (1_709_251_199_999_999, "2024-02-29T23:59:59.999999Z"),
        (4_107_542_400_000_001, "2100-03-01T00:00:00.000001Z"),
    ])
    func datesAreGregorian(_ microseconds: Int64, _ text: String) {
        #expect(Timestamps.rfc3339(microseconds) == text)
    }
}
