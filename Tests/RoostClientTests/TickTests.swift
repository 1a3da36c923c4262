import NIOCore
import RoostModel
import Testing

@testable import RoostClient

/// Disabled members do not hold back the ticks of the user's messages.
@Suite struct TickTests {
    private let id: ConversationID = MachineHarness.conversation
    private let ann = UserID(MachineHarness.id(1).uuid)
    private let bob = UserID(MachineHarness.id(2).uuid)
    private let cem = UserID(MachineHarness.id(3).uuid)

    /// A group of three whose last message is Ann's, with the seq 1.
    private func group(members: [PersonRecord]) -> ConversationRecord {
        let send = OperationRecord(op: "send", conversation: id)
        var group = ConversationRecord(id: id)
        group.type = "group"
        group.name = "Tea"
        group.memberCount = 3
        group.members = members
        group.lastMessage = send.message(of: ann, seq: 1, sentAt: 1_000, lifetime: nil)
        group.lastSeq = 1
        group.unread = 0
        group.revision = 1
        return group
    }

    /// Bob has read the message, and Cem has not received it.
    private var everybody: [PersonRecord] {
        [PersonRecord(id: ann), PersonRecord(id: bob, deliveredSeq: 1, readSeq: 1), PersonRecord(id: cem)]
    }

    private func tick(in state: ChatState) -> ChatMessage.Delivery? { state.summary(of: id)?.lastMessage?.delivery }

    @Test func aDisabledMemberCountsOnlyIfNobodyElseDoes() {
        var state = ChatState(me: ann)
        state.receive(group(members: everybody))
        #expect(tick(in: state) == .sent)
        state.learn(PersonRecord(id: cem, username: "cem", disabled: true))
        #expect(tick(in: state) == .read)
        state.learn(PersonRecord(id: bob, username: "bob", disabled: true))
        #expect(tick(in: state) == .sent)
        state.learn(PersonRecord(id: bob, username: "bob"))
        #expect(tick(in: state) == .read)
        state.learn(PersonRecord(id: cem, username: "cem"))
        #expect(tick(in: state) == .sent)
    }

    @Test func theTickOfALeanRowFallsBack() throws {
        var row = group(members: [PersonRecord(id: ann)])
        row.readByAll = 1
        var state = ChatState(me: ann)
        state.receive(group(members: everybody))
        state.receive(row)
        #expect(tick(in: state) == .read)
        #expect(state.effects.toFetch.isEmpty)

        let receipts = #"{"op":"receipts","conversation_id":"\#(id)","marks":[{"user_id":"\#(cem)"}]}"#
        try state.receive(frame: ByteBuffer(string: receipts))
        #expect(state.effects.toFetch.contains(id))
        state.receive(group(members: everybody))
        #expect(tick(in: state) == .sent)
    }
}
