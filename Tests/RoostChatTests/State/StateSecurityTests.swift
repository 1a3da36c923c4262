import NIOCore
import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct StateSecurityTests {
    private let ada = user(1)
    private let token = TokenStamp(id: UUID128(high: 7, low: 1), generation: 0, expires: 1_000)

    private func enrolled() -> Machine {
        var machine = Machine()
        let factor = SecondFactor(secret: ByteBuffer(string: "s"), recoveryCodes: [], lastStep: 1)
        machine.apply(Command(account(1)))
        machine.apply(Command(RegisterDeviceCommand(user: ada, device: device(1), startAt: 0, token: token)))
        machine.apply(Command(ChangeSecurityCommand(ada, .beginFactor(secret: factor.secret))))
        machine.apply(Command(ChangeSecurityCommand(ada, .confirmFactor(factor, sparing: token.id))))
        return machine
    }

    @Test func wrongCodesDelayEvenTheRightOneButNeverLock() {
        var (machine, time) = (enrolled(), Int64(1_000_000_000))
        func enter(_ step: UInt64) -> CommandResult? {
            machine.apply(Command(UseCodeCommand(of: ada, step: step, hash: InviteID(.zero))), stamp: time)
        }
        for _ in 1...4 { #expect(enter(0) == .rejected(.unknownKey)) }
        for seconds: UInt32 in [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 900, 900] {
            #expect(enter(0) == .rejected(.unknownKey))
            #expect(enter(2) == .tooSoon(milliseconds: seconds * 1_000))
            time += Int64(seconds) * 1_000_000 + 100
        }
        #expect([2, 2, 3].map(enter) == [.done, .rejected(.unknownKey), .done])
    }

    @Test func theTokenThatEnrolledEndsLikeAnyOther() throws {
        for end: TokenRevocation in [.token(token), .device(device(1), keeping: nil), .all] {
            var machine = enrolled()
            var stored = try #require(machine.state.account(ada)).encoded
            #expect(try AccountRecord(decoding: &stored).revocations.permits(token, on: nil))
            machine.apply(Command(RevokeTokensCommand(user: ada, end)))
            #expect(!machine.state.permits(token, of: ada, on: nil))
        }
    }

    @Test func aResetLinkLastsADayOrUntilTheAccountChanges() {
        var record = account(1)
        record.security.resetLink = ResetLink(InviteID(.zero), for: record, by: nil, at: 0)
        #expect(record.resetLink(validAt: 86_399_000_000) != nil && record.resetLink(validAt: 86_400_000_000) == nil)
        for change: AccountChange in [.passwordHash("new"), .disabled(true)] {
            var machine = Machine()
            machine.apply(Command(record))
            for step in [change, .disabled(false)] { machine.apply(Command(ChangeAccountCommand(ada, step))) }
            let reset = ChangeSecurityCommand(ada, .resetPassword(link: InviteID(.zero), hash: "taken"))
            #expect(machine.apply(Command(reset)) == .rejected(.unknownInvite))
        }
    }
}
