import NIOCore
import RoostChat
import RoostModel
import Testing

@Suite struct StateEventTests {
    private let ada = user(1), bob = user(2), eve = user(3)
    private var machine = Machine()

    init() { machine.create(group(1), by: ada, with: [bob]) }

    private var kinds: [MessageChange.Kind?] { machine.last.committed.map(\.message.change?.kind) }

    @Test mutating func anEventSaysWhatReallyChanged() {
        machine.change(group(1), .add, [bob, eve], by: ada)
        #expect(kinds == [.members(MembersChange(added: [eve]))])
        machine.change(group(1), .add, [eve], by: ada)
        #expect(kinds == [])
        machine.change(group(1), .remove, [ada], by: ada)
        #expect(kinds == [.members(MembersChange(removed: [ada], roles: [RoleChange(user: bob, role: .owner)]))])
        machine.apply(Command(ChangeConversationCommand(group(1), by: bob, name: "Tea")))
        #expect(kinds == [.conversation(name: "Tea", avatar: nil)])
        #expect(
            (1...3).map { machine.state.readers(of: group(1), $0) } == [
                [ada, bob, eve], [ada, bob, eve], [bob, eve],
            ])
    }

    /// A refused send is stripped from the log, and a replica that catches up must still refuse it.
    @Test(arguments: [1, 99] as [UInt64], [false, true])
    mutating func aReplyNeedsAMessageThatOneCanRead(to seq: UInt64, isStripped: Bool) throws {
        machine.send(1, to: group(1), from: ada)
        machine.change(group(1), .add, [eve], by: ada)
        let plain = machine.sending(2, to: group(1), from: eve)
        var send = try #require(plain.sending)
        send.details = MessageDetails(replyTo: seq)
        let stripped = try #require(Command.send(send).stripped(hash: ContentHash.of(send)))
        let result = machine.apply(isStripped ? stripped : .send(send))
        #expect(result == .rejected(.unknownMessage))
    }

    @Test mutating func anIDStandsForOneChange() {
        func react(_ emoji: String, to seq: UInt64, with others: [UserReactions] = []) -> SendCommand {
            let change = ReactionChange(users: others + [UserReactions(user: user(2), emoji: [emoji])])
            return SendCommand(.reactions(change), of: seq, in: group(1), by: user(2), id: message(9))
        }
        for id in 1...2 as ClosedRange<UInt64> { machine.send(id, to: group(1), from: ada) }
        let first = machine.apply(.send(react("👍", to: 1, with: [UserReactions(user: ada, emoji: ["🎉"])])))
        let answers = [react("👍", to: 1), react("🎉", to: 1), react("👍", to: 2)].map {
            machine.state.answer(toRepeated: $0, known: machine.tables)
        }
        #expect(first?.seq == 3 && answers == [first, .rejected(.idReused), .rejected(.idReused)])
    }

    @Test mutating func clearingMakesRoomForMoreHiddenMessages() {
        func hide(_ seq: UInt64) -> Command {
            .send(SendCommand(.hide, of: seq, in: group(1), by: user(2), id: message(seq)))
        }
        let last = UInt64(StateLimits.hiddenMessages + 1)
        for id in 1...last { machine.send(id, to: group(1), from: ada) }
        for seq in 1..<last { machine.apply(hide(seq)) }
        machine.restart()
        let refusal = machine.apply(hide(last))
        #expect(refusal == .rejected(.limitExceeded))
        machine.apply(Command(SetMemberSettingsCommand(group(1), of: bob, clearedTo: 1)))
        machine.apply(hide(last))
        #expect(machine.state.readers(of: group(1), last) == [ada])
    }
}
