import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// What is edited, deleted, cleared or expires while it waits for the consumer.
@Suite struct GoneMessagesTests {
    private var harness = MachineHarness()

    /// A message that expires at 1060, and an edit of it.
    init() throws {
        try receive(#"{"op":"welcome","time":1000}"#)
        try receive(#"{"op":"message","seq":1,"content":"secret","meta":{"a":1},"expires_at":1060}"#)
        try receive(#"{"op":"changed","seq":2,"kind":"edit","target":1,"content":"secret too"}"#)
        #expect(harness.waiting.map(\.text) == ["secret too", "secret too"])
    }

    private mutating func receive(_ json: String) throws {
        try harness.receive(APICoding.value(JSONValue.self, of: ByteBuffer(string: json)))
    }

    private var isTombstone: Bool {
        harness.waiting.count == 1
            && harness.waiting.allSatisfy { $0.state?.isDeleted == true && $0.text == nil && $0.details == nil }
    }

    @Test mutating func itExpiresWithoutAConnection() {
        harness.feed(.closed(code: nil, reason: ""))
        harness.now += 60_000
        #expect(isTombstone)
    }

    @Test mutating func thisDeviceDeletesIt() throws {
        let change = ClientChange(id: nil, conversation: MachineHarness.conversation, target: 1, kind: .delete)
        harness.feed(.send(try OutgoingSend(change, id: MachineHarness.id(3))))
        harness.accept(3)
        #expect(isTombstone)
    }

    @Test mutating func thisDeviceEditsIt() throws {
        let change = ClientChange(
            id: nil, conversation: MachineHarness.conversation, target: 1, kind: .edit(text: "new"))
        harness.feed(.send(try OutgoingSend(change, id: MachineHarness.id(3))))
        var answer = MachineHarness.accepted(3)
        answer.sentAt = 1_001_000_000
        harness.feed(.received(.accepted(answer)))
        #expect(harness.waiting.map(\.text) == ["new"])
        #expect(harness.waiting.first?.state?.editedAt == answer.sentAt)
        #expect(harness.waiting.first?.expiresAt == 1_060_000_000)
    }

    @Test mutating func itIsMissingFromHistory() {
        #expect(harness.machine.inbox.waitingSeqs(in: MachineHarness.conversation) == [1])
        harness.feed(.missing([1], in: MachineHarness.conversation))
        #expect(harness.waiting.isEmpty)
    }

    @Test mutating func itComesAgainAsDeleted() throws {
        try receive(#"{"op":"message","seq":1,"content":null,"deleted":true}"#)
        #expect(isTombstone)
    }

    @Test mutating func whatWasClearedIsAcknowledgedUnseen() {
        harness.feed(.cleared(MachineHarness.conversation, 1))
        #expect(harness.take() == nil)
        harness.feed(.stop)
        #expect(harness.acks == [2])
    }

    @Test mutating func oldFactsAreForgottenButNotThoseOfWaitingMessages() {
        harness.feed(.cleared(MachineHarness.conversation, 1))
        for number in 1...10_000 as ClosedRange<UInt64> {
            harness.feed(.cleared(ConversationID(UUID128(high: 1, low: number)), 1))
        }
        #expect(harness.machine.inbox.gone.count <= 4_100)
        #expect(harness.waiting.isEmpty)
    }

    @Test mutating func theStartStaysBeforeWhatWaits() throws {
        try receive(#"{"op":"caught_up"}"#)
        try receive(#"{"op":"message","seq":3,"sent_at":1050}"#)
        #expect(harness.machine.start == .at(940))
        while harness.take() != nil {}
        #expect(harness.machine.start == .at(990))
    }
}
