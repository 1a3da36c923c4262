import NIOCore
import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct PushDutyTests {
    private func driver(isOn: Bool) -> DutyDriver<PushDuty> {
        var driver = DutyDriver(PushDuty())
        driver.machine.apply(Command(PushSetup(in: 0, key: ByteBuffer(string: "key"), isOn: isOn)))
        driver.machine.create(group(1), by: user(1), with: [user(2)])
        return driver
    }

    @Test func doesNothingWhilePushIsOff() {
        var driver = driver(isOn: false)
        let send = driver.machine.sending(1, to: group(1), from: user(1))
        #expect(driver.receive(.elected).isEmpty)
        #expect(driver.apply(send).isEmpty)
    }

    @Test func aMessageIsLookedAtAfterTheDelay() {
        var driver = driver(isOn: true)
        let send = driver.machine.sending(1, to: group(1), from: user(1))
        let due = driver.apply(send).compactMap(\.errand).joined()
        #expect(due.map(\.conversation) == [group(1)] && due.map(\.delay) == [PushRules.delay])
    }

    @Test func aNewLeaderGoesThroughTheTablesAtAPace() {
        var driver = driver(isOn: true)
        #expect(driver.receive(.elected).map(\.kind) == ["hand", "read"])
        #expect(driver.answer([.failed(after: nil)]).map(\.kind) == ["wake 1000"])
        let effects = driver.answer([.page((1...100).map(group), next: group(100))])
        #expect(effects.map(\.kind) == ["hand", "wake 500"])
        #expect(effects.first?.errand?.prefix(2).map(\.delay) == [2_000_000, 2_005_000])
        #expect(driver.answer([.readPage(after: group(100))]).map(\.kind) == ["read"])
        #expect(driver.answer([.page([], next: nil)]).map(\.kind) == ["hand"])
    }
}
