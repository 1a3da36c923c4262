import Foundation
import RoostModel
import Testing

@testable import RoostClient

@Suite final class ChatStoreTests: Sendable {
    private let folder = NSTemporaryDirectory() + "roost-store-\(ClientIDs.message())"
    private var path: String { folder + "/ü/chat.db" }
    private let id = MachineHarness.conversation

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func message(_ seq: UInt64, _ text: String = "hi", expiresAt: Double? = nil) -> MessageRecord {
        MessageRecord(
            id: MachineHarness.id(seq), conversation: id, seq: seq, sender: .everybody, sentAt: 1, type: "text",
            content: .string(text), expiresAt: expiresAt)
    }

    @Test func keepsTheLastMessagesWithoutHoles() async throws {
        let store = try ChatStore(path: path)
        try await store.write([.add(message(10)), .add(message(5)), .page([message(3)], before: 4)], now: 0)
        #expect(try await store.messages(in: id).map(\.seq) == [10])
        try await store.write([.page([message(8), message(9)], before: 10)], now: 0)
        #expect(try await ChatStore(path: path).messages(in: id).map(\.seq) == [8, 9, 10])
        try await store.write([.page([message(20)], before: nil)], now: 0)
        #expect(try await store.messages(in: id).map(\.seq) == [20])
        try await store.write((21...130).map { .add(message($0)) }, now: 0)
        #expect(try await store.messages(in: id).map(\.seq) == Array(31...130))
    }

    @Test func oldCopiesMakeRoomInAFullStore() async throws {
        let text = String(repeating: "茶", count: 300)
        let chats = (0..<4).map { _ in ConversationID(ClientIDs.uuid()) }
        func page(of chat: ConversationID) -> StoreWrite {
            let messages = (UInt64(1)...40).map { seq in
                MessageRecord(
                    id: MachineHarness.id(seq), conversation: chat, seq: seq, sender: .everybody, sentAt: 1,
                    type: "text", content: .string(text), expiresAt: nil)
            }
            return .page(messages, before: nil)
        }
        let unsent = (0..<2).map { _ in
            OperationRecord(
                op: "send", conversation: id, content: .string(String(repeating: text, count: 20)), readSeq: 0)
        }
        try await ChatStore(path: path).write(
            [.pending(PendingRecord(operation: unsent[0], place: 0, madeAt: 0))] + chats.map(page), now: 0)

        let store = try ChatStore(path: path)
        try await store.limitGrowth(toPages: 0)
        try await store.write([.pending(PendingRecord(operation: unsent[1], place: 1, madeAt: 0))], now: 0)
        #expect(try await store.messages(in: chats[0]).isEmpty)
        #expect(try await store.messages(in: chats[3]).map(\.seq) == Array(1...40))

        let tooMany = (0..<8).map { _ in page(of: ConversationID(ClientIDs.uuid())) }
        try await store.write(tooMany, now: 0)
        #expect(try await Set(store.contents().pending.map(\.operation.id)) == Set(unsent.map(\.id)))
    }

    @Test func whatIsGoneIsNotInTheFile() async throws {
        let store = try ChatStore(path: path)
        let messages = [message(1, "expired", expiresAt: 5), message(2, "regretted"), message(3, "kept", expiresAt: 9)]
        #expect(try await store.write(messages.map { .add($0) }, now: 0) == 5)
        let deletion = OperationRecord(op: "delete", conversation: id, seq: 2)
        #expect(try await store.write([.accepted(deletion, of: MessagePlace(id, 2), seq: 4, sentAt: 1)], now: 5) == 9)
        let text = String(decoding: try Data(contentsOf: URL(fileURLWithPath: path)), as: UTF8.self)
        let found: [String] = ["expired", "regretted", "kept"].filter { text.contains($0) }
        #expect(found == ["kept"])
        let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? NSNumber
        #expect(mode?.intValue == 0o600)
    }

    @Test(.timeLimit(.minutes(5))) @MainActor func whatTheUserDoesWaitsWhileTheStoreFails() async throws {
        let messenger = try await Messenger(servers: ["http://127.0.0.1:1"], store: path)
        messenger.reset(for: .everybody)
        await messenger.saved()
        let url = URL(fileURLWithPath: path)
        let (good, file) = (try Data(contentsOf: url), try FileHandle(forWritingTo: url))
        try file.write(contentsOf: Data(repeating: 7, count: 100))
        let operation = OperationRecord(op: "send", conversation: id, content: .string("hi"), readSeq: 0)
        try messenger.perform(operation)
        await messenger.saved()
        #expect(messenger.storageError?.code == .storage && messenger.saver.unsaved == [operation.id])
        try file.seek(toOffset: 0)
        try file.write(contentsOf: good)
        await messenger.saved(evenIfItFails: true)
        #expect(messenger.storageError == nil && messenger.saver.unsaved.isEmpty)
        #expect(try await ChatStore(path: path).contents().pending.map(\.operation) == [operation])
    }

    @Test @MainActor func aFileThatIsNoStoreIsLeftAlone() async throws {
        _ = try ChatStore(path: path)
        let other = Data(String(repeating: "not a database\n", count: 100).utf8)
        try other.write(to: URL(fileURLWithPath: path))
        let path = path
        let error = await #expect(throws: RoostError.self) {
            _ = try await Messenger(servers: ["http://127.0.0.1:1"], store: path)
        }
        #expect(error?.code == .storage)
        #expect(try Data(contentsOf: URL(fileURLWithPath: path)) == other)
    }
}
