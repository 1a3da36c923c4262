import Foundation
import GRDB
import NIOCore
import NIOHTTP1
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

@Suite(.timeLimit(.minutes(5))) final class ThreadTests: Sendable {
    private let folder: String = NSTemporaryDirectory() + "roost-threads-\(ClientIDs.message())"
    private let id: ConversationID = MachineHarness.conversation
    private let ann: UserID = UserID(MachineHarness.id(1).uuid)

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func message(_ seq: UInt64, thread: UInt64? = nil, alsoInMain: Bool? = nil) -> MessageRecord {
        MessageRecord(
            id: MachineHarness.id(seq), conversation: id, seq: seq, sender: .everybody, sentAt: 1, type: "text",
            content: .string("hi"), thread: thread, alsoInMain: alsoInMain)
    }

    /// The test plays the messenger's part: it writes the marks while it is online, and after each welcome.
    @Test func theSharedVectorsOfMarks() async throws {
        for vector in try SharedVectorTests.cases("thread-marks") {
            let store: ChatStore = try ChatStore(path: nil)
            var (state, isOnline): (ChatState, Bool) = (ChatState(me: ann), false)
            state.receive(ConversationRecord(id: id, type: "group", lastSeq: 6, unread: 2))
            for step in try #require(vector["steps"]?.arrayValue) {
                var written: [ClientRead?] = []
                if let root = step["read_thread"]?.intValue {
                    written = [state.see(thread: UInt64(root), in: id, upTo: step["seq"]?.intValue.map(UInt64.init))]
                }
                if step["read_all"] != nil { written = [state.keep(WaitingMark(root: nil, seq: 6), in: id)] }
                if step["online"] != nil || step["restart"] != nil { isOnline = step["online"] == .bool(true) }
                if step["online"] == .bool(true) {
                    written = state.waitingMarks
                    state.forget(state.waitingMarks)
                }
                try await store.write(exchange(&state.effects.writes, with: []), now: 0)
                if step["restart"] != nil { state = ChatState(me: ann, stored: try await store.contents()) }
                let frames: [JSONValue] = try written.compactMap { isOnline ? $0 : nil }.map { read in
                    let fields = try APICoding.value([String: JSONValue].self, of: read.text)
                    return .object(fields.filter { $0.key != "op" && $0.key != "conversation_id" })
                }
                #expect(frames == step["then"]?.arrayValue ?? [], "\(vector["name"]?.stringValue ?? ""): \(step)")
            }
        }
    }

    @Test func anOpenAnswerHoldsBackOnlyTheMarksThatCoverItsThread() {
        var harness: MachineHarness = MachineHarness()
        harness.open()
        var (answer, details): (Message, MessageDetails) = (MachineHarness.message(3), MessageDetails(stream: .open))
        details.thread = ThreadReply(root: 1)
        (answer.sender, answer.details) = (ann, details)
        harness.feed(.received(.message(n: 1, answer)))
        while harness.take() != nil {}
        let marks: [(line: MessageLine, seq: UInt64)] = [(.all, 2), (.main, 4), (.thread(1), 2), (.thread(2), 4)]
        for mark in marks { harness.feed(.read(id, 4, mark.line)) }
        harness.now += 50
        #expect(Array(harness.feed(.wake).suffix(4)) == marks.map { .write($0.line.read(id, upTo: $0.seq).text) })
    }

    @Test func repliesDoNotPushTheMainLineOutOfTheStore() async throws {
        let store: ChatStore = try ChatStore(path: nil)
        let replies: [MessageRecord] = (3...150).map { message($0, thread: 1) }
        try await store.write(
            ([message(1), message(2, thread: 1, alsoInMain: true)] + replies).map { .add($0) }, now: 0)
        #expect(try await store.messages(in: id, line: .main).map(\.seq) == [1, 2])
        #expect(try await store.messages(in: id, line: .thread(1)).map(\.seq) == Array(51...150))
        #expect(try await store.messages(in: id, line: .all).map(\.seq) == Array(51...150))
    }

    @Test func aPageOfTheMainLineLeavesNoHoleInAThread() async throws {
        let store: ChatStore = try ChatStore(path: nil)
        let page: [MessageRecord] = [message(1), message(2, thread: 1, alsoInMain: true)]
        let live: [StoreWrite] = [.add(message(8, thread: 1)), .add(message(9))]
        try await store.write(live + [.page(page, before: 9, isMainLine: true)], now: 0)
        #expect(try await store.messages(in: id, line: .main).map(\.seq) == [1, 2, 9])
        #expect(try await store.messages(in: id, line: .thread(1)).map(\.seq) == [8])
    }

    @Test func aStoreOfVersion1OpensAndItsMessagesAreLoadedAgain() async throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try await DatabaseQueue(path: folder + "/chat.db").write { [id, ann] db in
            try db.execute(
                sql: """
                    CREATE TABLE records (kind TEXT, key TEXT, json BLOB NOT NULL, PRIMARY KEY (kind, key));
                    CREATE TABLE messages (
                        conversation TEXT, seq INTEGER, expires_at REAL, json BLOB NOT NULL,
                        PRIMARY KEY (conversation, seq));
                    INSERT INTO records VALUES ('conversation', '\(id)', CAST('{"id":"\(id)","type":"group"}' AS BLOB));
                    INSERT INTO messages VALUES ('\(id)', 1, NULL, CAST('{"id":"\(id)","conversation_id":"\(id)","seq":1,
                        "sender_id":"\(ann)","sent_at":1,"type":"text","content":"old"}' AS BLOB));
                    PRAGMA user_version = 1
                    """)
        }
        let store: ChatStore = try ChatStore(path: folder + "/chat.db")
        try await store.write([.add(message(2))], now: 0)
        #expect(try await store.messages(in: id, line: .main).map(\.content) == [.string("old"), .string("hi")])

        var state: ChatState = ChatState(me: ann, stored: try await store.contents())
        state.timelines[id] = Timeline()
        state.timelines[id]?.prepend(try await store.messages(in: id), hasOlder: false)
        #expect(state.missing(in: id) == [1, 2])
    }
}
