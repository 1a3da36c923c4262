import RoostChat
import RoostCore
import RoostModel
import Testing

/// User 1 owns the group, and 2 is a plain member.
@Suite struct StateDescriptionTests {
    private let club: ConversationID = group(1)
    private var machine: Machine = Machine()

    private func creation(_ setup: GroupSetup?) -> Command {
        Command(
            CreateConversationCommand(
                id: club, type: .group, name: "club", creator: user(1), members: [user(2)], setup: setup))
    }

    private func change(_ text: String?, by actor: UInt64 = 1) -> Command {
        Command(ChangeConversationCommand(club, by: user(actor), description: .some(text)))
    }

    @Test mutating func aGroupBeginsWithItsSetupInOneEntry() throws {
        let setup: GroupSetup = GroupSetup(description: "お茶", rules: RulesChange(visibility: .open, history: .all))
        let made: CommandResult? = machine.apply(creation(setup))
        #expect(machine.last.changes.compactMap { $0.written(Listing.self)?.memberCount } == [2])
        machine.restart()
        let shown: ConversationSnapshot = try #require(machine.state.conversation(club, for: user(1)))
        #expect(made == .conversation(shown) && shown.description == "お茶" && shown.lastSeq == 0)
        #expect(shown.access?.rules == ConversationRules(visibility: .open, history: .all))
        #expect(machine.apply(creation(setup)) == made)
        #expect(machine.apply(creation(nil)) == .rejected(.conflict))
    }

    @Test mutating func adminsChangeItWithoutAnEventAndMembersAreTold() {
        machine.apply(creation(nil))
        #expect(machine.apply(change("mine", by: 2)) == .rejected(.notAllowed))
        #expect(machine.apply(change(String(repeating: "茶", count: 501))) == .rejected(.invalid))
        #expect(machine.apply(change(String(repeating: "茶", count: 500))) == .done)
        #expect(machine.last.committed.isEmpty && machine.last.news.map { $0.1 } == [[user(1), user(2)]])
        #expect(machine.apply(change(nil)) == .done)
        machine.restart()
        #expect(machine.state.conversation(club)?.description == nil)
        #expect(machine.apply(change(nil)) == .done && machine.last.news.isEmpty)
    }

    @Test mutating func aDirectConversationHasNone() {
        let direct: ConversationID = ConversationID(direct: user(1), user(2))
        machine.create(direct, .direct, by: user(1), with: [user(2)])
        let change = ChangeConversationCommand(direct, by: user(1), description: "Support")
        #expect(machine.apply(Command(change)) == .rejected(.notAllowed))
    }
}
