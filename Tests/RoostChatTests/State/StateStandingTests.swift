import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct StateStandingTests {
    private static let day: Int64 = 86_400_000_000
    private var machine = Machine()

    init() {
        var first = account(1)
        first.security.factor = SecondFactor(secret: ByteBuffer(), recoveryCodes: [], lastStep: 0)
        machine.apply(Command(first))
    }

    private mutating func addResetLink(by maker: AccountRecord?, at time: Int64) -> CommandResult? {
        let link = ResetLink(InviteID(.zero), for: account(1), by: maker, at: time)
        return machine.apply(Command(ChangeSecurityCommand(user(1), .addResetLink(link))), stamp: time)
    }

    @Test mutating func noResetLinkPushesOutAnAdminsForThirtyDays() {
        for _ in 0..<20 { #expect(addResetLink(by: account(2), at: Self.day) == .done) }
        #expect(addResetLink(by: account(2), at: Self.day) == .rejected(.limitExceeded))
        for _ in 0..<50 { #expect(addResetLink(by: nil, at: 2 * Self.day) == .done) }
        let links = machine.state.account(user(1))?.security.resetLinks(at: 30 * Self.day) ?? []
        #expect(links.count == 40 && links.count { $0.maker == user(2) } == 20)
        #expect(links.count { $0.id != nil } == 1)
        #expect(addResetLink(by: account(2), at: 33 * Self.day) == .done)
        #expect(machine.state.account(user(1))?.security.earlierResetLinks == [])
    }

    @Test mutating func wrongCodesWithoutThePasswordDelayOnlyTheirLike() {
        let wrong = UseCodeCommand(of: user(1), step: 0, hash: InviteID(.zero))
        let right = UseCodeCommand(of: user(1), step: 1, hash: InviteID(.zero))
        for _ in 0..<5 { #expect(machine.apply(Command(UseCodeAloneCommand(wrong))) == .rejected(.unknownKey)) }
        #expect(machine.apply(Command(right)) == .done)
        #expect(machine.apply(Command(UseCodeAloneCommand(right))) == .tooSoon(milliseconds: 1_000))
        #expect(machine.apply(Command(UseCodeAloneCommand(right)), stamp: Self.day) == .rejected(.unknownKey))
    }

    @Test mutating func anAdminNamesOnlyAnotherMemberForAPrivateGroupWithoutAnOwner() {
        machine.create(group(1), .channel, by: user(1), with: [user(2), user(3)])
        func naming(_ owner: UInt64) -> Command { Command(NameOwnerCommand(user(owner), of: group(1), by: user(2))) }
        #expect(machine.apply(naming(3)) == .rejected(.unknownConversation))
        machine.change(group(1), .remove, [user(1)], by: user(1))
        #expect(machine.apply(naming(1)) == .rejected(.notMember))
        #expect(machine.apply(naming(2)) == .rejected(.notAllowed))
        for _ in 0..<2 { #expect(machine.apply(naming(3)) == .done) }
        #expect(machine.role(user(3), in: group(1)) == .owner)
    }

    /// The viewer is user 1, and has sent seq 5. The marks are those of users 2 and 3.
    @Test(
        arguments: [
            ([(0, 0), (5, 5)], [], nil), ([(0, 0), (5, 5)], [2], .read), ([(0, 0), (5, 4)], [2], .delivered),
            ([(0, 0), (5, 5)], [3], nil), ([(0, 0), (0, 0)], [2, 3], nil),
        ] as [([(UInt64, UInt64)], [UInt64], LastReceipt?)])
    func aDisabledMemberHoldsNoTicksBack(marks: [(UInt64, UInt64)], disabled: [UInt64], expected: LastReceipt?) {
        let others = marks.enumerated().map {
            MemberSnapshot(user: user(UInt64($0 + 2)), role: .member, current: true, delivered: $1.0, read: $1.1)
        }
        var row = ConversationSnapshot(
            id: group(1), type: .group, name: "g", createdAt: 0, lastSeq: 5, memberCount: 3,
            members: [MemberSnapshot(user: user(1), role: .owner, current: true)] + others)
        let last = Message(
            id: message(1), conversation: group(1), seq: 5, sender: user(1), originDevice: device(1), type: "text",
            content: ByteBuffer(), sentAt: 0)
        row.reading = ReadingState(
            readSeq: 5, unread: 0, mentions: 0, lastMessage: last, details: ReadingDetails(activeAt: 0, absences: []))
        #expect(row.lean(for: user(1), disabled: Set(disabled.map(user))).reading?.details?.receipt == expected)
    }
}
