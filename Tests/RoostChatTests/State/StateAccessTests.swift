import RoostCore
import RoostModel
import Testing

@testable import RoostChat

/// User 1 owns the group, 2 is an admin and 3 a plain member.
@Suite struct StateAccessTests {
    private let club = group(1)
    private let second: Int64 = 1_000_000
    private var machine = Machine()

    init() {
        machine.create(club, by: user(1), with: [user(2), user(3)], name: "club")
        machine.change(club, .promote, [user(2)], by: user(1))
    }

    private func code(_ number: UInt64) -> InviteID { InviteID(UUID128(high: 9, low: number)) }

    @discardableResult
    private mutating func invite(
        _ number: UInt64, by actor: UInt64 = 2, until: Int64? = nil, uses: UInt32? = nil, stamp: Int64 = 0
    ) -> CommandResult? {
        let invite = Invite(
            id: code(number), creator: user(actor), createdAt: Int64(number), expiresAt: until, maxUses: uses)
        return machine.apply(Command(ChangeInvitesCommand(of: club, by: user(actor), .create(invite))), stamp: stamp)
    }

    @discardableResult
    private mutating func join(_ number: UInt64, by invite: UInt64? = nil, stamp: Int64 = 0) -> CommandResult? {
        machine.apply(Command(JoinCommand(club, as: user(number), by: invite.map(code))), stamp: stamp)
    }

    @discardableResult
    private mutating func set(_ rules: RulesChange, by actor: UInt64 = 1) -> CommandResult? {
        machine.apply(Command(ChangeConversationCommand(club, by: user(actor), rules: rules)))
    }

    @discardableResult
    private mutating func restrict(
        _ restriction: Restriction, _ number: UInt64, by actor: UInt64 = 2, until: Int64 = Restraint.indefinitely
    ) -> CommandResult? {
        let command = RestrictCommand(
            conversation: club, actor: user(actor), users: [user(number)], restriction, until: until)
        return machine.apply(Command(command))
    }

    @Test mutating func anInviteAdmitsExactlyItsUses() {
        #expect(invite(1, by: 3) == .rejected(.notAllowed) && invite(1, by: 9) == .rejected(.notMember))
        #expect(invite(1, uses: 2) == .done)
        #expect(join(3, by: 1) == .done && join(4, by: 1) == .done && join(4, by: 1) == .done)
        machine.restart()
        #expect(join(5, by: 1) == .done && join(6, by: 1) == .rejected(.inviteEnded))
        #expect(join(5, by: 1) == .done, "the last to come may try again")
        #expect(machine.state.invites(to: club).map(\.uses) == [2] && machine.state.memberCount(of: club) == 5)
    }

    @Test mutating func anInviteEndsByTimeOrRevocation() {
        invite(1, until: 10)
        invite(2)
        #expect(join(4, by: 1, stamp: 9) == .done && join(5, by: 1, stamp: 10) == .rejected(.inviteEnded))
        let revocation = Command(ChangeInvitesCommand(of: club, by: user(1), .revoke(code(2))))
        #expect(machine.apply(revocation) == .done && machine.apply(revocation) == .rejected(.unknownInvite))
        #expect(join(5, by: 2) == .rejected(.unknownInvite) && join(5, by: 3) == .rejected(.unknownInvite))
    }

    @Test mutating func endedInvitesMakeRoomForNewOnes() {
        for number in 1...UInt64(Invite.maxOfConversation) { invite(number, until: number == 7 ? 10 : nil) }
        #expect(invite(500) == .rejected(.limitExceeded) && invite(500, stamp: 10) == .done)
        #expect(machine.state.invites(to: club).count == Invite.maxOfConversation)
    }

    /// Applies the command as it comes out of a log that was written in this version of the protocol.
    @discardableResult
    private mutating func replay(_ command: some RevisedCommand, of version: UInt16) throws -> CommandResult? {
        let stored: Command = try .decoded(Command(command.revised(for: version)).encoded)
        return machine.apply(stored, stamp: 100 * second)
    }

    private func leaving(_ number: UInt64) -> ChangeMembersCommand {
        ChangeMembersCommand(conversation: club, actor: user(number), users: [user(number)], action: .remove)
    }

    @Test mutating func anAdminsInvitesEndUnlessTheyLeaveByThemselves() {
        invite(1, by: 1)
        invite(2, by: 2)
        machine.change(club, .remove, [user(2)], by: user(1))
        machine.change(club, .remove, [user(1)], by: user(1))
        #expect(join(2, by: 2) == .rejected(.unknownInvite) && join(2, by: 1) == .done)
    }

    @Test mutating func aBanEndsTheInvitesOfAnAdminWhoHasLeftForGood() {
        invite(1, by: 1)
        invite(2, by: 2)
        machine.change(club, .remove, [user(2)], by: user(2))
        restrict(.ban, 2, by: 1)
        restrict(.unban, 2, by: 1)
        machine.restart()
        #expect(join(4, by: 2) == .rejected(.unknownInvite) && join(4, by: 1) == .done)
    }

    @Test mutating func anInviteThatOutlivedABanInVersionTwoAdmitsNobodyNow() throws {
        invite(2, by: 2)
        try replay(leaving(2), of: 2)
        try replay(RestrictCommand(conversation: club, actor: user(1), users: [user(2)], .ban), of: 2)
        #expect(try replay(JoinCommand(club, as: user(4), by: code(2)), of: 2) == .done)
        #expect(join(5, by: 2) == .rejected(.unknownInvite))
    }

    @Test mutating func anExpiredInviteStillWorksForAMember() throws {
        invite(1, until: 10)
        #expect(join(3, by: 1, stamp: 10) == .done)
        #expect(try replay(JoinCommand(club, as: user(3), by: code(1)), of: 2) == .rejected(.inviteEnded))
    }

    @Test(arguments: [(UInt16(3), UInt64(2)), (2, 3)], [false, true])
    mutating func aSilenceThatHasEndedDoesNotAffectWhoInherits(rules: (version: UInt16, heir: UInt64), isBan: Bool)
        throws
    {
        restrict(.silence, 2, by: 1, until: 5 * second)
        let ban: RestrictCommand = RestrictCommand(
            conversation: club, actor: ChangeMembersCommand.theOperator, users: [user(1)], .ban)
        #expect(try (isBan ? replay(ban, of: rules.version) : replay(leaving(1), of: rules.version)) == .done)
        #expect(machine.role(user(rules.heir), in: club) == .owner)
    }

    @Test mutating func aSilencedMemberInheritsLastAndCanThenWrite() {
        restrict(.silence, 2, by: 1)
        machine.change(club, .remove, [user(1)], by: user(1))
        #expect(machine.role(user(3), in: club) == .owner)
        machine.change(club, .remove, [user(3)], by: user(3))
        #expect(machine.role(user(2), in: club) == .owner && machine.send(1, to: club, from: user(2))?.seq != nil)
    }

    @Test mutating func aSignUpMayBeRepeated() {
        let invite = Invite(id: code(1), createdAt: 0, maxUses: 1)
        machine.apply(Command(ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, .create(invite))))
        let results = [7, 7, 8].map { machine.apply(Command(UseSignUpInviteCommand(invite.id, for: user($0)))) }
        #expect(results == [.done, .done, .rejected(.inviteEnded)])
        #expect(join(7, by: 1) == .rejected(.unknownInvite))
    }

    @Test mutating func anOpenGroupAdmitsAnybodyAndMakesNoContacts() {
        machine.send(1, to: club, from: user(1))
        #expect(join(4) == .rejected(.unknownConversation))
        #expect(machine.state.contacts(of: user(3), among: [user(1)]) == [user(1)])
        #expect(set(RulesChange(visibility: .open), by: 3) == .rejected(.notAllowed))
        set(RulesChange(visibility: .open))
        #expect(join(4) == .done)
        #expect(machine.last.changes.compactMap { $0.written(Listing.self)?.memberCount } == [4])
        machine.restart()
        #expect(machine.state.contacts(of: user(4), among: [user(1)]).isEmpty)
        set(RulesChange(visibility: .private))
        #expect(machine.state.contacts(of: user(4), among: [user(1)]).isEmpty)
        machine.send(2, to: club, from: user(1))
        #expect(machine.state.contacts(of: user(4), among: [user(1)]) == [user(1)])
        set(RulesChange(visibility: .open))
        machine.change(club, .remove, (1...4).map(user), by: user(1))
        #expect(join(5) == .rejected(.unknownConversation), "everybody has left")
    }

    @Test mutating func aBanKeepsOutUntilItIsLifted() {
        set(RulesChange(visibility: .open))
        invite(1, uses: 1)
        #expect(restrict(.ban, 1) == .rejected(.notAllowed) && restrict(.ban, 2) == .rejected(.notAllowed))
        #expect(restrict(.ban, 4, by: 3) == .rejected(.notAllowed))
        #expect(restrict(.ban, 3) == .done && restrict(.ban, 4) == .done && machine.role(user(3), in: club) == nil)
        machine.restart()
        #expect(join(3) == .rejected(.banned) && join(4, by: 1) == .rejected(.banned))
        #expect(machine.change(club, .add, [user(3), user(5)], by: user(1)) == .rejected(.banned))
        #expect(restrict(.unban, 3) == .done && join(3, by: 1) == .done)
    }

    @Test mutating func aSilenceOutlastsLeaving() {
        set(RulesChange(visibility: .open))
        restrict(.silence, 3, until: 5 * second)
        machine.change(club, .remove, [user(3)], by: user(3))
        join(3)
        #expect(machine.state.conversation(club, for: user(3))?.access?.silencedUntil == 5 * second)
        #expect(machine.send(1, to: club, from: user(3), stamp: 4 * second) == .rejected(.silenced))
        #expect(machine.send(2, to: club, from: user(3), stamp: 5 * second)?.seq != nil)
    }

    @Test mutating func slowModeKeepsASessionsOrder() {
        set(RulesChange(slowSeconds: 10))
        func send(_ counter: UInt64, at seconds: Int64) -> CommandResult? {
            machine.send(counter, to: club, from: user(3), order: order(1, counter, base: 1), stamp: seconds * second)
        }
        let first = send(1, at: 100)
        machine.restart()
        #expect(send(2, at: 103) == .tooSoon(milliseconds: 7_000) && send(1, at: 104) == first)
        #expect(send(3, at: 110) == .rejected(.outOfOrder) && send(2, at: 110)?.seq != nil)
        let ofAdmin = [4, 5].map { machine.send($0, to: club, from: user(2), stamp: 111 * second)?.seq }
        #expect(!ofAdmin.contains(nil))
    }

    @Test mutating func historyIsForReadingOnly() {
        machine.send(1, to: club, from: user(1))
        machine.change(club, .add, [user(4)], by: user(1))
        #expect(!machine.state.canRead(user(4), club, 2))
        set(RulesChange(history: .all))
        machine.restart()
        #expect(machine.state.canRead(user(4), club, 2) && !machine.state.isDelivered(2, of: club, to: user(4)))
        #expect(machine.state.history(for: user(4), of: club, after: 0) == [SeqRange(after: 0, through: 4)])
        #expect(machine.state.readable(user(4), club, after: 0) == [SeqRange(after: 2, through: 4)])
        machine.change(club, .remove, [user(4)], by: user(4))
        #expect(machine.state.history(for: user(4), of: club, after: 0) == [SeqRange(after: 2, through: 5)])
    }

    @Test mutating func aChangeOfTheLifetimeIsAnEventFromTheSecondRevisionOn() {
        machine.apply(Command(ChangeConversationCommand(club, by: user(1), ttl: 60).revised(for: 1)))
        #expect(machine.last.committed.isEmpty && machine.state.conversation(club)?.ttl == 60)
        machine.apply(Command(ChangeConversationCommand(club, by: user(1), ttl: 90)))
        #expect(machine.last.committed.map(\.message.change?.update) == [ConversationUpdate(changed: [.ttl], ttl: 90)])
    }
}
