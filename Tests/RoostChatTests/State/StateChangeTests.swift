import NIOCore
import RoostChat
import RoostModel
import RoostProtocol
import Testing

/// Edits, deletions, reactions and pins, and how far everybody has read.
@Suite("State: changes of messages")
struct StateChangeTests {
    private func machine() -> Machine {
        var machine = Machine()
        machine.apply(
            Command(
                CreateConversationCommand(
                    id: group(1), type: .group, name: nil, creator: user(1), members: [user(2), user(3)])))
        return machine
    }

    private func change(
        _ id: UInt64, of target: UInt64, by sender: UserID, _ kind: MessageChange.Kind, content: String = ""
    ) -> SendCommand {
        SendCommand(
            conversation: group(1), peer: nil, sender: sender, device: device(1), id: message(id), type: "text",
            content: ByteBuffer(string: content), order: .none,
            change: MessageChange(target: target, author: user(1), kind: kind))
    }

    @Test("A change takes the next seq, and is no message")
    func numbers() throws {
        var machine = machine()
        machine.send(1, to: group(1), from: user(1))
        let result = machine.apply(.send(change(2, of: 1, by: user(1), .edit, content: "\"ho\"")), stamp: 5)
        #expect(result == .sent(conversation: group(1), seq: 2, sentAt: 5))
        let event = try #require(machine.last.committed.first?.message)
        #expect(event.number == 1 && event.change?.target == 1)
        machine.send(3, to: group(1), from: user(2))
        #expect(machine.last.committed.first?.message.number == 2)
        #expect(machine.state.checkInvariants() == [])
        let row = try #require(machine.state.snapshot().conversations.first)
        #expect(row.lastSeq == 3 && row.lastNumber == 2)
    }

    @Test("Lists show the latest message first, whatever is changed")
    func activity() {
        var machine = machine()
        machine.send(1, to: group(1), from: user(1), stamp: 100)
        let before = machine.state.conversations(of: user(1), limit: 1).first?.activeAt
        machine.apply(.send(change(2, of: 1, by: user(2), .pin(true))), stamp: 900)
        #expect(machine.state.conversations(of: user(1), limit: 1).first?.activeAt == before)
        machine.restart()
        #expect(machine.state.conversations(of: user(1), limit: 1).first?.activeAt == before)
    }

    @Test("Who may change what")
    func refusals() {
        var machine = machine()
        machine.send(1, to: group(1), from: user(2))
        func refusal(_ sender: UserID, _ kind: MessageChange.Kind, _ state: MessageState? = nil) -> Rejection? {
            let present = Message(
                id: message(1), conversation: group(1), seq: 1, sender: user(2), originDevice: device(1), type: "text",
                content: ByteBuffer(string: "1"), sentAt: 1, state: state)
            return machine.state.refusal(
                of: change(9, of: 1, by: sender, kind), MessageChange(target: 1, author: sender, kind: kind),
                of: present)
        }
        #expect(refusal(user(2), .edit) == nil)
        #expect(refusal(user(1), .edit) == .notAllowed, "not even the owner")
        #expect(refusal(user(1), .delete) == nil)
        #expect(refusal(user(3), .delete) == .notAllowed)
        #expect(refusal(user(3), .reactions(ReactionChange(users: []))) == nil)
        #expect(refusal(user(4), .reactions(ReactionChange(users: []))) == .notMember)
        #expect(refusal(user(2), .edit, MessageState(isDeleted: true)) == .unknownMessage)
        #expect(
            machine.state.refusal(
                of: change(9, of: 7, by: user(2), .edit), MessageChange(target: 7, author: user(2), kind: .edit),
                of: nil) == .unknownMessage)
    }

    @Test("Whoever writes has read what was there; marks only rise")
    func marks() {
        var machine = machine()
        machine.send(1, to: group(1), from: user(1))
        machine.send(2, to: group(1), from: user(2))
        func read(_ user: UserID) -> UInt64? { machine.state.marks(of: group(1), [user]).first?.read }
        #expect(read(user(1)) == 1 && read(user(2)) == 2 && read(user(3)) == 0)
        func mark(_ seq: UInt64) {
            machine.apply(
                Command(
                    AdvanceCursorsCommand([
                        CursorAdvance(user: user(3), device: .reader, conversation: group(1), seq: seq)
                    ])))
        }
        mark(2)
        #expect(read(user(3)) == 2 && machine.last.hasReceipts)
        mark(1)
        mark(3)
        #expect(read(user(3)) == 2, "neither back nor beyond the head")
        machine.restart()
        #expect(read(user(3)) == 2 && read(user(1)) == 1)
    }
}
