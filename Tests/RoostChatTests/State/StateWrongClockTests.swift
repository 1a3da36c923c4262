import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat

/// A clock was ten days ahead for a moment. Afterwards stamps stand still in the future, and entries have the true time too.
@Suite struct StateWrongClockTests {
    private static let second: Int64 = 1_000_000
    private static let begin: Int64 = 1_800_000_000 * second
    private static let future: Int64 = begin + 864_000 * second

    private let club = group(1)
    private let ada = user(1)
    private let bob = user(2)
    private var machine = Machine()

    init() {
        machine.apply(Command(account(1)))
        machine.create(club, by: ada, with: [bob], name: "club")
        machine.send(1, to: club, from: ada, stamp: Self.future)
    }

    private func time(_ seconds: Int64) -> Int64 { Self.begin + seconds * Self.second }

    /// Applies a command so many seconds after the clock was corrected.
    @discardableResult
    private mutating func apply(_ command: Command, at seconds: Int64) -> CommandResult? {
        var entry = StampedCommand(stamp: machine.state.lastStamp + 1, command: command)
        entry.clockTime = time(seconds)
        return machine.apply(entry)
    }

    @discardableResult
    private mutating func apply(_ command: some StoredCommand, at seconds: Int64) -> CommandResult? {
        apply(Command(command), at: seconds)
    }

    /// Bob sends the message with this number, which is also its place in his session.
    private mutating func send(_ number: UInt64, at seconds: Int64) -> CommandResult? {
        apply(machine.sending(10 + number, to: club, from: bob, order: order(1, number, base: 1)), at: seconds)
    }

    @Test mutating func invitesAndSignUpLinksEndByTheClock() {
        let invite = Invite(id: InviteID(.zero), creator: ada, createdAt: time(0), expiresAt: time(60))
        apply(ChangeInvitesCommand(of: club, by: ada, .create(invite)), at: 0)
        apply(ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, .create(invite)), at: 0)
        #expect(apply(JoinCommand(club, as: user(3), by: invite.id), at: 59) == .done)
        #expect(apply(UseSignUpInviteCommand(invite.id, for: user(3)), at: 59) == .done)
        #expect(apply(JoinCommand(club, as: user(4), by: invite.id), at: 60) == .rejected(.inviteEnded))
        #expect(apply(UseSignUpInviteCommand(invite.id, for: user(4)), at: 60) == .rejected(.inviteEnded))
    }

    @Test mutating func aResetLinkLastsADay() {
        let link = ResetLink(InviteID(.zero), for: account(1), by: nil, at: time(0))
        apply(ChangeSecurityCommand(ada, .addResetLink(link)), at: 0)
        let reset = ChangeSecurityCommand(ada, .resetPassword(link: InviteID(.zero), hash: "new"))
        #expect(apply(reset, at: 86_400) == .rejected(.unknownInvite))
        #expect(apply(reset, at: 86_399) == .done)
    }

    @Test mutating func aSilenceHoldsUntilItsEnd() {
        apply(RestrictCommand(conversation: club, actor: ada, users: [bob], .silence, until: time(60)), at: 0)
        #expect(send(1, at: 59) == .rejected(.silenced))
        #expect(send(2, at: 60)?.seq != nil)
    }

    @Test mutating func slowModeElapsesEvenIfThePauseBeganInTheFuture() {
        machine.apply(Command(ChangeConversationCommand(club, by: ada, rules: RulesChange(slowSeconds: 2))))
        machine.send(11, to: club, from: bob, order: order(1, 1, base: 1), stamp: Self.future + 10)
        #expect(send(2, at: 0)?.seq != nil)
        #expect(send(3, at: 1) == .tooSoon(milliseconds: 1_000))
        #expect(send(3, at: 2)?.seq != nil)
    }

    @Test mutating func wrongCodesDelayTheNextTryAndNoLonger() {
        let factor = SecondFactor(secret: ByteBuffer(string: "s"), recoveryCodes: [], lastStep: 1)
        machine.apply(Command(ChangeSecurityCommand(ada, .beginFactor(secret: factor.secret))))
        machine.apply(Command(ChangeSecurityCommand(ada, .confirmFactor(factor, sparing: .zero))))
        let wrong = UseCodeCommand(of: ada, step: 0, hash: InviteID(.zero))
        let right = UseCodeCommand(of: ada, step: 2, hash: InviteID(.zero))
        for _ in 1...5 { machine.apply(Command(wrong), stamp: Self.future + 10) }
        #expect(apply(wrong, at: 0) == .rejected(.unknownKey))
        #expect(apply(right, at: 1) == .tooSoon(milliseconds: 1_000))
        #expect(apply(right, at: 2) == .done)
    }

    @Test mutating func aCodeFromTheFutureBlocksNoOther() {
        let step = UInt64(Self.begin / (30 * Self.second))
        let factor = SecondFactor(secret: ByteBuffer(string: "s"), recoveryCodes: [], lastStep: step + 28_800)
        machine.apply(Command(ChangeSecurityCommand(ada, .beginFactor(secret: factor.secret))))
        machine.apply(Command(ChangeSecurityCommand(ada, .confirmFactor(factor, sparing: .zero))))
        let code = UseCodeCommand(of: ada, step: step, hash: InviteID(.zero))
        #expect(apply(code, at: 0) == .done)
        #expect(apply(code, at: 1) == .rejected(.unknownKey))
    }

    @Test mutating func aRevokedTokenStaysRevokedUntilItExpires() {
        let token = TokenStamp(id: UUID128(high: 7, low: 1), generation: 0, expires: time(3_600) / Self.second)
        apply(RegisterDeviceCommand(user: ada, device: device(1), startAt: 0, token: token), at: 0)
        #expect(machine.state.devices(of: ada).first?.seenAt == time(0))
        apply(RevokeTokensCommand(user: ada, .device(device(1), keeping: nil)), at: 1)
        #expect(!machine.state.permits(token, of: ada, on: nil))
    }

    @Test mutating func aReplacedAPIKeyEndsAfterItsGrace() {
        let key = APIKey(id: .zero, name: "key", scope: .read, hash: ByteBuffer(string: "h"), createdAt: time(0))
        apply(ChangeAPIKeysCommand(add: key), at: 0)
        apply(ChangeAPIKeysCommand(end: key.id, graceSeconds: 60), at: 0)
        #expect(machine.state.apiKeys.map(\.expiresAt) == [time(60)])
    }

    @Test(arguments: [false, true]) mutating func uploadsAreChargedByTheClock(restarts: Bool) {
        func upload(_ number: UInt64) -> FileCommand {
            let file = FileID(UUID128(high: 0xf000, low: number))
            let attachment = RoostModel.Attachment(file: file, name: "cat.png", size: 9)
            return FileCommand(file, .announce(attachment, owner: user(1), cost: FileRecord.day))
        }
        machine.apply(Command(upload(1)), stamp: Self.future + 10)
        #expect(apply(upload(2), at: 0) == .done)
        if restarts { machine.restart() }
        #expect(apply(upload(3), at: 86_399) == .rejected(.rateLimited))
        #expect(apply(upload(3), at: 86_400) == .done)
    }

    @Test mutating func aMessageIsDeletedOnTimeButNeverExpiresBeforeItWasSent() throws {
        machine.apply(Command(ChangeConversationCommand(club, by: ada, ttl: 60)))
        let result = send(1, at: 0)
        let message = try #require(machine.last.committed.first?.message)
        let deadlines = machine.last.changes.compactMap {
            if case .message(let row) = $0 { row.expiresAt } else { nil }
        }
        #expect(deadlines == [time(60)])
        #expect(message.sentAt > Self.future && message.expiresAt == message.sentAt + Self.second)
        machine.restart()
        #expect(send(1, at: 1) == result)
    }

    @Test func theClockSurvivesEncodingAndAnEntryWithoutItKeepsItsBytes() throws {
        var entry = StampedCommand(stamp: 1, command: Command(account(1)))
        #expect(entry.encoded.getInteger(at: 8, as: UInt8.self) == 0)
        entry.clockTime = Self.begin
        #expect(try StampedCommand.decoded(entry.encoded) == entry)
    }
}
