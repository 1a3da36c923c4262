import NIOCore
import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostChat

@Suite struct StateAccountTests {
    @Test func aNameIsTakenOnce() {
        var machine = Machine()
        #expect(machine.apply(Command(account(1))) == .created(at: 5))
        #expect(machine.last.changes == [.account(account(1))])
        #expect(machine.apply(Command(account(1))) == .created(at: 5))
        #expect(machine.last.changes.isEmpty)
        #expect(machine.apply(Command(account(1, hash: "other"))) == .rejected(.conflict))
        #expect(machine.apply(Command(account(1, createdAt: 6))) == .rejected(.conflict))
        #expect(machine.state.account(user(1)) == account(1))
        machine.apply(Command(account(0)))
        #expect(machine.state.snapshot().accounts == [account(0), account(1)])
    }

    @Test func aRetryAfterDisablingIsStillTheSameAccount() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true))))
        #expect(machine.apply(Command(account(1))) == .created(at: 5))
        #expect(machine.state.account(user(1))?.disabled == true)
    }

    @Test func lastSeenIsHiddenAndShown() {
        var machine = Machine()
        let hide = Command(ChangeAccountCommand(user(1), .hidesLastSeen(true)))
        #expect(machine.apply(hide) == .rejected(.unknownUser))
        #expect(machine.state.rejection(of: hide, known: machine.tables) == .rejected(.unknownUser))
        machine.apply(Command(account(1)))
        #expect(machine.apply(hide) == .done)
        #expect(machine.last.changes.count == 1 && machine.last.revoked.isEmpty)
        #expect(machine.state.lastSeen(of: user(1)) == UserLastSeen(user: user(1), isHidden: true, devices: []))
        #expect(machine.apply(hide) == .done)
        #expect(machine.last.changes.isEmpty)
        machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true))))
        #expect(machine.state.account(user(1))?.hidesLastSeen == true)
        machine.apply(Command(ChangeAccountCommand(user(1), .hidesLastSeen(false))))
        #expect(machine.state.lastSeen(of: user(1))?.isHidden == false && machine.state.lastSeen(of: user(2)) == nil)
    }

    @Test func aProfileChangesFieldByField() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        func change(_ change: ProfileChange) -> CommandResult? {
            machine.apply(Command(ChangeAccountCommand(user(1), .profile(change))))
        }
        #expect(change(.init(name: "Ada", meta: #"{"theme":"dark"}"#)) == .done)
        #expect(change(.init(avatar: "a.png")) == .done)
        #expect(change(.init(meta: .some(nil))) == .done)
        machine.restart()
        #expect(machine.state.account(user(1))?.profile == UserProfile(name: "Ada", avatar: "a.png").at(revision: 2))
        #expect(change(.init(name: String(repeating: "a", count: 1_025))) == .rejected(.invalid))
        #expect(change(.init(meta: String(repeating: "a", count: 4_097))) == .rejected(.invalid))
        #expect(machine.state.account(user(1))?.profile.name == "Ada")
    }

    @Test func aboutAndBotAreKeptUntilTheAccountIsDeleted() {
        var machine: Machine = Machine()
        machine.apply(Command(account(1)))
        func change(_ change: AccountChange) -> CommandResult? {
            machine.apply(Command(ChangeAccountCommand(user(1), change)))
        }
        #expect(change(.profile(.init(about: "天気", isBot: true))) == .done)
        #expect(machine.state.account(user(1)).map(Person.init).map { $0.about == "天気" && $0.isBot } == true)
        #expect(change(.profile(.init(name: "Ada"))) == .done)
        #expect(change(.profile(.init(about: String(repeating: "a", count: 1_025)))) == .rejected(.invalid))
        machine.restart()
        #expect(
            machine.state.account(user(1))?.profile
                == UserProfile(name: "Ada", about: "天気", isBot: true).at(revision: 2))
        #expect(change(.deleted(.keepMessages)) == .done)
        #expect(machine.state.account(user(1))?.profile == UserProfile().at(revision: 3))
    }

    @Test func aNewPasswordEndsAllTokens() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        let token = TokenStamp(id: .zero, generation: 0, expires: .max)
        #expect(machine.state.permits(token, of: user(1), on: nil))
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), .passwordHash("new")))) == .done)
        #expect(machine.state.account(user(1))?.passwordHash == "new")
        #expect(!machine.state.permits(token, of: user(1), on: nil))
        #expect(machine.last.tokensRevoked.map(\.user) == [user(1)])
    }

    @Test func aPasswordChangeDoesNotOverwriteAReset() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        machine.apply(Command(ChangeAccountCommand(user(1), .passwordHash("reset"))))
        let late = AccountChange.passwordHash("stolen", replacing: account(1).passwordHash)
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), late))) == .rejected(.tokenRevoked))
        #expect(
            machine.apply(Command(ChangeAccountCommand(user(1), .passwordHash("own", replacing: "reset")))) == .done)
    }

    @Test func aDeletedAccountKeepsItsNameAlone() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        machine.apply(Command(ChangeAccountCommand(user(1), .profile(.init(name: "Ada")))))
        machine.apply(Command(ChangeAccountCommand(user(1), .block(user(2)))))
        let token = TokenStamp(id: .zero, generation: 0, expires: .max)
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), .deleted(.removeMessages)))) == .done)
        #expect(machine.last.revoked == [user(1)] && !machine.state.permits(token, of: user(1), on: nil))
        machine.restart()
        let left = machine.state.account(user(1))
        #expect(left?.username == account(1).username && left?.passwordHash == "" && left?.disabled == true)
        #expect(
            left?.profile == UserProfile().at(revision: left?.profile.revision ?? 0) && left?.blocked == []
                && left?.reachability == .nobody)
        #expect(machine.state.cleanups == [user(1): .removeMessages])
        machine.apply(Command(ChangeAccountCommand(user(1), .cleanedUp)))
        #expect(machine.state.cleanups.isEmpty)
        machine.restart()
        for change in [AccountChange.disabled(false), .passwordHash("new"), .profile(.init(name: "Eve"))] {
            #expect(machine.apply(Command(ChangeAccountCommand(user(1), change))) == .rejected(.unknownUser))
        }
        #expect(machine.apply(Command(account(1))) == .rejected(.conflict))
    }

    @Test func soManyMayBeBlocked() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        func block(_ number: UInt64) -> CommandResult? {
            machine.apply(Command(ChangeAccountCommand(user(1), .block(user(number)))))
        }
        #expect(block(1) == .rejected(.invalid))
        for number in (2...1_001 as ClosedRange<UInt64>).reversed() { #expect(block(number) == .done) }
        #expect(block(1_002) == .rejected(.limitExceeded) && block(500) == .done)
        #expect(machine.state.account(user(1))?.blocked == (2...1_001).map { user($0) })
        machine.apply(Command(ChangeAccountCommand(user(1), .unblock(user(2)))))
        #expect(block(1_002) == .done)
    }

    @Test func contactsHaveWrittenInACommonConversation() {
        var machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2), user(3)])
        machine.create(group(2), by: user(3), with: [user(4)])
        func contacts(of number: UInt64) -> [UserID] {
            machine.state.contacts(of: user(number), among: (1...6).map { user($0) })
        }
        #expect((1...5).allSatisfy { contacts(of: $0).isEmpty })
        machine.send(1, to: group(1), from: user(2))
        machine.send(1, to: group(2), from: user(3))
        #expect(contacts(of: 1) == [user(2)] && contacts(of: 3) == [user(2), user(3)])
        #expect(contacts(of: 4) == [user(3)] && contacts(of: 5).isEmpty)
        machine.restart()
        #expect(contacts(of: 3) == [user(2), user(3)])
        // Who left is a stranger, and remains one where somebody else puts them back.
        machine.change(group(1), .remove, [user(2)], by: user(2))
        #expect(contacts(of: 1).isEmpty && contacts(of: 2).isEmpty)
        machine.change(group(1), .add, [user(2)], by: user(1))
        #expect(contacts(of: 1).isEmpty)
        machine.send(2, to: group(1), from: user(2))
        #expect(
            contacts(of: 1) == [user(2)]
                && machine.last.changes.contains { if case .member = $0 { true } else { false } })
        machine.send(3, to: group(1), from: user(2))
        #expect(!machine.last.changes.contains { if case .member = $0 { true } else { false } }, "once is enough")
    }

    /// Whoever writes to a stranger is seen by them, and sees nothing before they have answered.
    @Test func writingToSomebodyMakesNoContactOfThem() {
        var machine = Machine()
        let (eve, bob) = (user(1), user(2))
        let id = ConversationID(direct: eve, bob)
        machine.create(id, .direct, by: eve, with: [bob])
        machine.send(1, to: id, from: eve, peer: bob)
        #expect(machine.state.contacts(of: eve, among: [bob]).isEmpty)
        #expect(machine.state.contacts(of: bob, among: [eve]) == [eve])
        machine.send(1, to: id, from: bob, peer: eve)
        #expect(machine.state.contacts(of: eve, among: [bob]) == [bob])
    }

    @Test func disablingRevokes() {
        var machine = Machine()
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true)))) == .rejected(.unknownUser))
        #expect(machine.last.revoked.isEmpty)
        machine.apply(Command(account(1)))
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true)))) == .done)
        #expect(machine.last.revoked == [user(1)] && machine.last.changes.count == 3)
        #expect(machine.state.owedTouches.map { $0.command(for: 0).cause } == [.profile, .ticks])
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true)))) == .done)
        #expect(machine.last.revoked == [user(1)] && machine.last.changes.isEmpty)
        #expect(machine.apply(Command(ChangeAccountCommand(user(1), .disabled(false)))) == .done)
        #expect(machine.last.revoked.isEmpty && machine.state.account(user(1))?.disabled == false)
    }

    @Test func tokensOfBeforeDisablingNeverHoldAgain() {
        var machine = Machine()
        machine.apply(Command(account(1)))
        let token = TokenStamp(id: UUID128(high: 1, low: 1), generation: 0, expires: 1_000)
        #expect(machine.state.permits(token, of: user(1), on: nil))
        machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true))))
        machine.apply(Command(ChangeAccountCommand(user(1), .disabled(false))))
        #expect(!machine.state.permits(token, of: user(1), on: nil))
        #expect(
            machine.apply(Command(RegisterDeviceCommand(user: user(1), device: device(1), startAt: 0, token: token)))
                == .rejected(.tokenRevoked))
    }

    @Test func devicesRegisterOnceAndKeepTheirStart() {
        var machine = Machine(limits: StateLimits(devicesPerUser: 2))
        func register(_ number: UInt64, startAt: Int64 = 0) -> Command {
            Command(RegisterDeviceCommand(user: user(1), device: device(number), startAt: startAt))
        }
        #expect(machine.apply(register(1)) == .rejected(.unknownUser))
        machine.apply(Command(account(1)))
        #expect(machine.apply(register(2, startAt: 70), stamp: 9) == .done)
        #expect(machine.apply(register(2, startAt: 80), stamp: 10) == .done)
        #expect(machine.state.rejection(of: register(2), known: machine.tables) == nil)
        #expect(machine.apply(register(1)) == .done)
        #expect(machine.apply(register(3)) == .rejected(.limitExceeded))
        #expect(machine.state.devices(of: user(1)).map(\.device) == [device(1), device(2)])
        #expect(
            machine.state.devices(of: user(1)).last
                == DeviceRecord(user: user(1), device: device(2), startAt: 70, createdAt: 9, seenAt: 10))
        machine.apply(Command(ChangeAccountCommand(user(1), .disabled(true))))
        #expect(machine.apply(register(2)) == .rejected(.accountDisabled))
    }

    @Test func signingKeysOfPartitionZero() {
        func key(_ id: String, _ secret: String = "s") -> Command {
            Command(SigningKey(id: id, secret: ByteBuffer(string: secret), createdAt: 1))
        }
        var elsewhere = Machine(partition: 1)
        #expect(elsewhere.apply(key("a")) == .rejected(.invalid))
        var machine = Machine(limits: StateLimits(signingKeys: 2))
        #expect(machine.apply(key("b")) == .done)
        #expect(machine.last.signingKeysChanged)
        #expect(machine.apply(key("b")) == .done)
        #expect(!machine.last.signingKeysChanged && machine.last.changes.isEmpty)
        #expect(machine.apply(key("b", "t")) == .rejected(.conflict))
        #expect(machine.apply(key("a")) == .done)
        #expect(machine.apply(key("c")) == .rejected(.limitExceeded))
        #expect(machine.state.signingKeys.map(\.id) == ["a", "b"])
    }
}

extension UserProfile {
    fileprivate func at(revision: UInt64) -> UserProfile {
        var profile: UserProfile = self
        profile.revision = revision
        return profile
    }
}
