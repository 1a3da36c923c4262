import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct StateDeviceLinkTests {
    private static let second: Int64 = 1_000_000
    private static let day: Int64 = 86_400 * second
    private static let unknown = CommandResult.rejected(.unknownInvite)
    private var machine = Machine()

    init() { machine.apply(Command(account(1))) }

    private static func id(_ number: UInt64) -> InviteID { InviteID(UUID128(high: 1, low: number)) }

    private static func token(_ number: UInt64) -> TokenStamp {
        TokenStamp(id: UUID128(high: 2, low: number), generation: 0, expires: 1 << 40)
    }

    private static func claim(_ name: String) -> DeviceLink.Claim {
        DeviceLink.Claim(ticket: id(0), device: DeviceID(validated: name), deviceName: name, digits: 7)
    }

    private static func approval(on name: String) -> DeviceLink.Approval {
        DeviceLink.Approval(token: token(0), device: DeviceID(validated: name), role: .user, isRenewable: true)
    }

    private static func link(_ number: UInt64, of owner: UInt64 = 1, at time: Int64 = 0) -> DeviceLink {
        DeviceLink(id(number), for: account(owner), by: token(0), on: nil, at: time)
    }

    @discardableResult
    private mutating func create(_ number: UInt64, of owner: UInt64 = 1, at time: Int64 = 0) -> CommandResult? {
        take(.create(Self.link(number, of: owner, at: time)), of: number, at: time)
    }

    /// Every stamp is ten days ahead of the nodes' clocks, as after a wrong clock.
    private mutating func take(_ step: DeviceLinkCommand.Step, of number: UInt64, at time: Int64) -> CommandResult? {
        machine.apply(Command(DeviceLinkCommand(Self.id(number), step, at: time)), stamp: 10 * Self.day)
    }

    @discardableResult
    private mutating func register(_ name: String, linkedBy approver: String) -> CommandResult? {
        var link = Self.link(1)
        link.claim = Self.claim(name)
        link.approval = Self.approval(on: approver)
        let token = Self.token(machine.state.appliedIndex)
        return machine.apply(Command(RegisterLinkedDeviceCommand(of: link, token: token, at: 0)))
    }

    private var linkers: [String: String] {
        Dictionary(
            uniqueKeysWithValues: machine.state.devices(of: user(1)).map {
                ($0.device.text, $0.origin?.linkedBy?.text ?? "nobody")
            })
    }

    @Test mutating func eachStepComesOnceAndInOrder() {
        create(1)
        #expect(take(.approve(Self.approval(on: "a")), of: 1, at: 0) == .rejected(.conflict))
        #expect(take(.claim(Self.claim("b")), of: 1, at: 0) == .done)
        #expect(take(.claim(Self.claim("c")), of: 1, at: 0) == Self.unknown)
        #expect(take(.collect(ticket: Self.id(0)), of: 1, at: 0) == Self.unknown)
        #expect(take(.approve(Self.approval(on: "a")), of: 1, at: 0) == .done)
        #expect(take(.collect(ticket: Self.id(9)), of: 1, at: 0) == Self.unknown)
        #expect(take(.collect(ticket: Self.id(0)), of: 1, at: 0) == .done)
        #expect(take(.collect(ticket: Self.id(0)), of: 1, at: 0) == Self.unknown)
    }

    @Test mutating func aLinkLastsTwoMinutesAndALateApprovalTenSeconds() {
        create(1)
        #expect(take(.claim(Self.claim("b")), of: 1, at: 120 * Self.second) == Self.unknown)
        #expect(take(.claim(Self.claim("b")), of: 1, at: 119 * Self.second) == .done)
        #expect(take(.approve(Self.approval(on: "a")), of: 1, at: 120 * Self.second) == Self.unknown)
        #expect(take(.approve(Self.approval(on: "a")), of: 1, at: 119 * Self.second) == .done)
        #expect(take(.approve(Self.approval(on: "a")), of: 1, at: 128 * Self.second) == .done)
        #expect(take(.collect(ticket: Self.id(0)), of: 1, at: 129 * Self.second) == Self.unknown)
        #expect(take(.collect(ticket: Self.id(0)), of: 1, at: 128 * Self.second) == .done)
    }

    @Test mutating func aCodeFromAClockThatWasAheadEndsWhenTheClockIsCorrected() {
        create(1, at: 10 * Self.day)
        #expect(take(.claim(Self.claim("b")), of: 1, at: 0) == Self.unknown)
        create(2)
        #expect(machine.state.deviceLinks.map(\.id) == [Self.id(2)])
    }

    @Test mutating func linksAreBoundedForEachUserAndPartition() {
        for number: UInt64 in 1...6 { #expect(create(number, at: Int64(number)) == .done) }
        #expect(machine.state.deviceLinks.map(\.id) == [3, 4, 5, 6].map(Self.id))
        for number: UInt64 in 7...1_002 { create(number, of: number) }
        #expect(create(2_000, of: 2) == .rejected(.limitExceeded))
        #expect(create(2_000, of: 2, at: 121 * Self.second) == .done)
        #expect(machine.state.deviceLinks.count == 1)
    }

    @Test mutating func noRemovalOrRelinkingTakesADeviceOutOfItsChain() {
        machine.apply(Command(RegisterDeviceCommand(user: user(1), device: DeviceID(validated: "a"), startAt: 0)))
        for (name, approver) in [("b", "a"), ("c", "b"), ("d", "c"), ("b", "d"), ("c", "c"), ("other", "z")] {
            #expect(register(name, linkedBy: approver) == .done)
        }
        #expect(linkers == ["a": "nobody", "b": "a", "c": "b", "d": "c", "other": "z"])
        machine.apply(Command(RevokeTokensCommand(user: user(1), .device(DeviceID(validated: "b"), keeping: nil))))
        #expect(linkers == ["a": "nobody", "c": "a", "d": "c", "other": "z"])
        let removal = Command(RemoveWithLinkedDevicesCommand(of: user(1), DeviceID(validated: "a"), keeping: nil))
        #expect(machine.apply(removal) == .done)
        #expect(linkers == ["other": "z"])
        #expect(register("late", linkedBy: "d") == .rejected(.tokenRevoked))
        #expect(machine.apply(removal) == .rejected(.unknownDevice))
    }

    @Test mutating func theFirstSessionOfALinkedDeviceChoosesItsStart() {
        register("b", linkedBy: "a")
        for start: Int64 in [5, 9] {
            machine.apply(
                Command(RegisterDeviceCommand(user: user(1), device: DeviceID(validated: "b"), startAt: start)))
            #expect(machine.state.devices(of: user(1)).map(\.startAt) == [5])
            register("b", linkedBy: "a")
        }
    }
}
