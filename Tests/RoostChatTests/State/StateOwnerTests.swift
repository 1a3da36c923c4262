import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import Testing

/// Who inherits a conversation, what an operator may do, and what is left to those who have gone.
@Suite struct StateOwnerTests {
    private let ada = user(1)
    private let bob = user(2)
    private let cyd = user(3)
    private let dan = user(4)
    private let anOperator = ChangeMembersCommand.theOperator

    private func machine(_ type: ConversationType) -> Machine {
        var machine = Machine()
        machine.create(group(1), type, by: ada, with: [bob, cyd])
        return machine
    }

    private func roles(_ machine: Machine) -> [MemberRole?] {
        #expect(machine.state.checkInvariants() == [])
        return [ada, bob, cyd, dan].map { machine.role($0, in: group(1)) }
    }

    @Test func readersDoNotInheritAChannel() {
        var machine = machine(.channel)
        #expect(machine.change(group(1), .remove, [ada], by: ada) == .done)
        machine.restart()
        #expect(roles(machine) == [nil, .member, .member, nil])
        #expect(machine.send(1, to: group(1), from: bob) == .rejected(.notAllowed))
        #expect(machine.change(group(1), .add, [dan], by: anOperator) == .done)
        #expect(roles(machine) == [nil, .member, .member, .member])
        #expect(machine.change(group(1), .promote, [cyd, dan], by: anOperator) == .done)
        #expect(roles(machine) == [nil, .member, .owner, .admin])
        #expect(machine.change(group(1), .remove, [cyd], by: cyd) == .done)
        #expect(roles(machine) == [nil, .member, nil, .owner])
    }

    @Test func anEntryOfVersionOneKeepsItsResult() throws {
        var machine = machine(.channel)
        var leaving = ChangeMembersCommand(conversation: group(1), actor: ada, users: [ada], action: .remove)
        var archiving = SetMemberSettingsCommand(group(1), of: ada, isArchived: true)
        leaving.revision = 1
        archiving.revision = 1
        let stored = try [Command(leaving), Command(archiving)].map { try Command.decoded($0.encoded) }
        #expect(stored.map { $0.encoded.readableBytesView.first } == [6, 22])
        #expect(stored.map { machine.apply($0) } == [.done, .rejected(.unknownConversation)])
        #expect(roles(machine) == [nil, .owner, .member, nil])
    }

    @Test func anOperatorHandsAGroupOver() {
        var machine = machine(.group)
        #expect(machine.change(group(1), .promote, [dan], by: anOperator) == .rejected(.notMember))
        #expect(machine.change(group(1), .promote, [cyd], by: anOperator) == .done)
        #expect(roles(machine) == [.owner, .member, .admin, nil])
        #expect(machine.change(group(1), .demote, [ada], by: anOperator) == .done)
        #expect(roles(machine) == [.member, .member, .owner, nil])
        #expect(machine.change(group(1), .demote, [ada, bob, cyd], by: anOperator) == .rejected(.notAllowed))
        #expect(machine.change(group(1), .remove, [ada, bob, cyd], by: anOperator) == .done)
        #expect(machine.change(group(1), .add, [dan, bob], by: anOperator) == .done)
        #expect(roles(machine) == [nil, .owner, nil, .member])
    }

    @Test func anOperatorLeavesDirectConversationsAlone() {
        var machine = Machine()
        let direct = ConversationID(direct: ada, bob)
        machine.create(direct, .direct, by: ada, with: [bob])
        #expect(machine.change(direct, .add, [cyd], by: anOperator) == .rejected(.notAllowed))
    }

    @Test func aFormerMemberArchivesAndClears() {
        var machine = machine(.group)
        machine.send(1, to: group(1), from: ada)
        machine.change(group(1), .remove, [bob], by: ada)
        machine.send(2, to: group(1), from: ada)
        #expect(
            machine.apply(Command(SetMemberSettingsCommand(group(1), of: bob, isArchived: true, clearedTo: 99)))
                == .done)
        machine.restart()
        #expect(machine.state.settings(ofFormer: bob, in: group(1)) == MemberSettings(isArchived: true, clearedTo: 2))
        #expect(machine.state.readable(bob, group(1), after: 0).isEmpty)
        #expect([ada, dan].allSatisfy { machine.state.settings(ofFormer: $0, in: group(1)) == nil })
        machine.change(group(1), .add, [bob], by: ada)
        machine.send(3, to: group(1), from: ada)
        #expect(machine.state.readable(bob, group(1), after: 0) == [SeqRange(after: 3, through: 5)])
    }
}
