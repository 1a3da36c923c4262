import Foundation
import NIOCore
import NIOHTTP1
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// A client names its newest message when it connects, and follows a cluster that has gone back in time.
@Suite(.timeLimit(.minutes(5))) @MainActor final class RewindTests {
    private nonisolated static let id: ConversationID = MachineHarness.conversation
    private let me = UserID(.zero)
    private let folder: String = NSTemporaryDirectory() + "roost-rewind-\(ClientIDs.message())"

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// The fields of a message, without braces.
    private nonisolated static func fields(_ seq: UInt64, at time: String) -> String {
        """
        "id":"\(MachineHarness.id(seq))","conversation_id":"\(id)","seq":\(seq),"revision":\(seq),"sent_at":\(time),\
        "sender_id":"\(MachineHarness.id(99))","origin_device_id":"phone","type":"text","content":"at \(time)"
        """
    }

    private static func welcome(rewound: Bool = false) -> WelcomeFrame {
        var frame = WelcomeFrame(
            session: SessionID(1), node: "test", user: UserID(.zero), device: DeviceID(validated: "d"),
            heartbeat: 3_600, maxFrame: 65_536, window: 256, nodes: [], clusterID: "same")
        frame.features = MachineHarness.features
        frame.rewound = rewound
        return frame
    }

    private static func newest(_ seq: UInt64, at sentAt: Int64) -> NewestSeen {
        NewestSeen(conversation: id, seq: seq, sentAt: sentAt)
    }

    @Test func theNewestOfMessagesChangesAcceptancesAndPagesIsKept() throws {
        var harness = MachineHarness()
        harness.open()
        #expect(harness.machine.newestSeen == nil)
        try harness.receive(.object(["op": .string("message"), "sent_at": .integer(3)]), seq: 1)
        try harness.receive(.object(["op": .string("message"), "sent_at": .integer(2)]), seq: 2)
        #expect(harness.machine.newestSeen == Self.newest(1, at: 3_000_000))

        let deletion: [String: JSONValue] = [
            "op": .string("changed"), "kind": .string("delete"), "target": .integer(1), "sent_at": .integer(4),
        ]
        try harness.receive(.object(deletion), seq: 3)
        #expect(harness.machine.newestSeen == Self.newest(3, at: 4_000_000))

        let accepted = AcceptedFrame(id: MachineHarness.id(4), conversation: Self.id, seq: 4, sentAt: 5_000_001)
        harness.feed(.received(.accepted(accepted)))
        #expect(harness.machine.newestSeen?.query == "\(Self.id),4,5.000001")

        harness.feed(.fetched(Self.newest(5, at: 6_000_000), restores: 0))
        #expect(harness.machine.newestSeen?.seq == 5)
    }

    @Test func aPageFromOutsideTheSessionHidesNoRewind() {
        var harness = MachineHarness { $0.newestSeen = Self.newest(1, at: 1) }
        harness.feed(.start)
        harness.feed(.fetched(Self.newest(2, at: 2), restores: 0))
        #expect(harness.machine.newestSeen?.seq == 1)

        harness.feed(.connected)
        harness.feed(.received(.welcome(Self.welcome(rewound: true))))
        harness.feed(.fetched(Self.newest(2, at: 2), restores: 0))
        #expect(harness.machine.newestSeen == nil)
    }

    @Test(arguments: [true, false])
    func aReusedSeqIsNewAfterARewindAndChangesAreGivenUp(rewound: Bool) {
        var harness = MachineHarness()
        harness.open(cluster: "same")
        harness.message(1, seq: 7)
        #expect(harness.take() == 7)
        harness.feed(.closed(code: nil, reason: ""))
        let change = OutgoingSend(id: MachineHarness.id(1), target: "", frame: ByteBuffer(), isChange: true)
        harness.feed(.send(change))
        if case .waiting(let until) = harness.machine.phase { harness.now = until }
        harness.feed(.wake)
        harness.feed(.connected)

        let decisions = harness.feed(.received(.welcome(Self.welcome(rewound: rewound))))
        let error = RoostError(.unknownMessage, "the cluster was restored")
        #expect(decisions.contains(.answer(change.id, .failure(error))) == rewound)
        harness.message(1, seq: 7)
        #expect(harness.take() == (rewound ? 7 : nil))
    }

    /// Runs the app once on the test's store. Returns the `seen` with which it has connected.
    private func launch(at server: TestServer, _ body: (Messenger, TestConnection) async throws -> Void) async throws
        -> String?
    {
        let messenger = try await Messenger(servers: [server.url], store: folder + "/store.db")
        if messenger.account.user == nil { messenger.reset(for: me) }
        messenger.tokens.current = AccessToken(token: "t.o.k", userID: me, expiresIn: 60)
        await messenger.resume()
        let node: TestConnection = try await server.connection()
        try await body(messenger, node)
        await messenger.suspend()
        await messenger.client.shutdown()
        return URLComponents(string: node.head.uri)?.queryItems?.first { $0.name == "seen" }?.value
    }

    @Test func aMessengerStoresItsNewestMessageAndForgetsItWithTheOthers() async throws {
        let page: String = "[{\(Self.fields(3, at: "1767607202.000001"))}]"
        let server = try await TestServer(
            answering: "[]",
            route: { $0.contains("/messages") ? page : $0.contains("limit=") ? #"{"conversations":[]}"# : nil })
        func deliver(_ seq: UInt64, at time: String, n: UInt64 = 1, through node: TestConnection) async {
            node.write(ByteBuffer(string: #"{"op":"message","n":\#(n),\#(Self.fields(seq, at: time))}"#))
            #expect(await node.nextAck() == n)
        }

        let first = try await launch(at: server) { _, node in
            node.write(Self.welcome().text)
            await deliver(1, at: "1767607200.123456", through: node)
        }
        #expect(first == nil)

        let second = try await launch(at: server) { messenger, node in
            node.write(Self.welcome().text)
            await deliver(2, at: "1767607201.5", through: node)
            _ = try await messenger.history(of: Self.id, [])
            await messenger.jobs[.fetched]?.task.value
            #expect(await messenger.link.session?.machine.newestSeen?.seq == 3)
        }
        #expect(second == "\(Self.id),1,1767607200.123456")

        let third = try await launch(at: server) { messenger, node in
            var welcome = Self.welcome(rewound: true)
            welcome.time = 1_767_607_100_000_000
            node.write(welcome.text)
            // The backlog is not stored, because it lacks the messages that this device has sent.
            await deliver(1, at: "1767607000", through: node)
            await deliver(3, at: "1767607100.000002", n: 2, through: node)
            let stored: [MessageRecord] = try await messenger.store.messages(in: Self.id)
            #expect(stored.map(\.content?.stringValue) == ["at 1767607100.000002"])
        }
        #expect(third == "\(Self.id),3,1767607202.000001")

        let fourth = try await launch(at: server) { messenger, _ in
            await messenger.logOut()
            #expect(messenger.account.newestSeen == nil)
        }
        #expect(fourth == "\(Self.id),3,1767607100.000002")
        await server.close()
    }
}
