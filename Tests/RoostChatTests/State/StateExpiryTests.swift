import NIOCore
import RoostChat
import RoostCore
import RoostModel
import Testing

/// Messages that go after a while.
@Suite struct StateExpiryTests {
    private func expiry(_ machine: Machine) -> Int64? {
        for case .message(let row) in machine.last.changes { return row.expiresAt }
        return nil
    }

    @Test func theSenderSaysForHowLongOrTheConversation() throws {
        var machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2)])
        func send(_ id: UInt64, ttl: UInt32? = nil, at seconds: Int64) throws {
            let command = machine.sending(id, to: group(1), from: user(1))
            var send = try #require(command.sending)
            send.details = ttl.map { MessageDetails(ttl: $0) }
            machine.apply(.send(send), stamp: seconds * 1_000_000)
        }
        func set(_ ttl: UInt32) -> CommandResult? {
            machine.apply(Command(ChangeConversationCommand(group(1), by: user(1), ttl: ttl)))
        }
        try send(1, at: 1)
        #expect(expiry(machine) == 0)
        try send(2, ttl: 10, at: 2)
        #expect(expiry(machine) == 12_000_000)
        #expect(set(60) == .done)
        machine.restart()
        #expect(machine.state.conversation(group(1))?.ttl == 60)
        try send(3, at: 3)
        #expect(expiry(machine) == 63_000_000)
        #expect(machine.last.committed.first?.message.expiresAt == 63_000_000)
        try send(4, ttl: 10, at: 4)
        #expect(expiry(machine) == 14_000_000)
        #expect(set(0) == .done)
        try send(5, at: 5)
        #expect(expiry(machine) == 0)
    }

    @Test(arguments: [(true, Int64(60)), (false, 3_600)], [false, true])
    func aShorterTimerOfTheConversationWins(rules: (yields: Bool, seconds: Int64), isStripped: Bool) throws {
        var machine: Machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2)])
        machine.apply(Command(ChangeConversationCommand(group(1), by: user(1), ttl: 60)))
        let plain: Command = machine.sending(1, to: group(1), from: user(2))
        var send: SendCommand = try #require(plain.sending)
        (send.details, send.yieldsToTimer) = (MessageDetails(ttl: 3_600), rules.yields)
        var entry: Command = .send(send)
        if isStripped { entry = try #require(entry.stripped(hash: ContentHash.of(send))) }

        let result: CommandResult? = machine.apply(try .decoded(entry.encoded), stamp: 1_000_000)

        let end: Int64 = (1 + rules.seconds) * 1_000_000
        #expect(result == .sent(conversation: group(1), seq: 2, sentAt: 1_000_000, expiresAt: end))
        #expect(expiry(machine) == end)
        machine.apply(Command(ChangeConversationCommand(group(1), by: user(1), ttl: 5)))
        #expect(machine.apply(.send(send)) == result)
        machine.restart()
        #expect(machine.apply(.send(send)) == result)
    }

    @Test func whoMaySetItForAConversation() {
        var machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2)])
        let direct = ConversationID(direct: user(1), user(2))
        machine.create(direct, .direct, by: user(1), with: [user(2)])
        func set(_ id: ConversationID, by number: UInt64, _ ttl: UInt32, name: String?? = nil) -> CommandResult? {
            machine.apply(Command(ChangeConversationCommand(id, by: user(number), name: name, ttl: ttl)))
        }
        #expect(set(group(1), by: 1, 60) == .done && set(group(1), by: 2, 60) == .rejected(.notAllowed))
        #expect(set(group(1), by: 1, 4) == .rejected(.invalid))
        #expect(set(direct, by: 1, 60) == .done && set(direct, by: 2, 0) == .done)
        #expect(set(direct, by: 3, 60) == .rejected(.notMember))
        #expect(set(direct, by: 1, 60, name: "Support") == .rejected(.notAllowed))
    }

    /// Also where its sender has left.
    @Test func theLeaderDeletesIt() {
        var machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2)])
        machine.send(1, to: group(1), from: user(2))
        machine.change(group(1), .remove, [user(2)], by: user(1))
        func refusal(from device: DeviceID, _ state: MessageState? = nil) -> Rejection? {
            let change = MessageChange(target: 1, author: user(2), kind: .delete)
            let command = SendCommand(
                conversation: group(1), peer: nil, sender: user(2), device: device, id: message(2), type: "",
                content: ByteBuffer(), order: .none, change: change)
            let present = Message(
                id: message(1), conversation: group(1), seq: 1, sender: user(2), originDevice: device, type: "text",
                content: ByteBuffer(string: "1"), sentAt: 1, state: state)
            return machine.state.refusal(of: command, change, of: present)
        }
        #expect(refusal(from: device(1)) == .notMember)
        #expect(refusal(from: .reader) == nil)
        #expect(refusal(from: .reader, MessageState(isDeleted: true)) == .unknownMessage)
    }
}
