import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct DeviceDutyTests {
    private func driver() -> DutyDriver<DeviceDuty> {
        var driver = DutyDriver(
            DeviceDuty(expirySeconds: 100), Machine(limits: StateLimits(partitions: 3, deviceExpiry: 100_000_000)))
        driver.apply(Command(account(1)))
        driver.apply(Command(RegisterDeviceCommand(user: user(1), device: device(1), startAt: 0)))
        driver.advance(seconds: 200)
        return driver
    }

    private func sighting(_ number: UInt64, second: Int64) -> DeviceSighting {
        DeviceSighting(user: user(1), device: device(number), seenAt: second * 1_000_000)
    }

    private func sweep(_ page: [DeviceSighting], online: [Bool], _ driver: inout DutyDriver<DeviceDuty>) -> [Command] {
        let answers = driver.answer([.page(page)]).compactMap {
            if case .findOnline(_, let then) = $0 { then(online) } else { nil }
        }
        return driver.answer(answers).compactMap(\.command)
    }

    @Test func recordsTheConnectedAndForgetsTheExpired() {
        var driver = driver()
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
        let page = [sighting(1, second: 0), sighting(2, second: 0), sighting(3, second: 150), sighting(4, second: 190)]
        let seen = Command(SeeDevicesCommand([page[0]]))
        #expect(
            sweep(page, online: [true, false, false], &driver) == [seen, Command(ForgetDevicesCommand([page[1]]))])
        driver.now.removal = nil
        #expect(sweep(page, online: [true, false, false], &driver) == [seen])
    }

    @Test func anEntryIsBounded() {
        var driver = driver()
        let page = (1...300).map { sighting($0, second: 0) }
        let commands = sweep(page, online: page.map { _ in false }, &driver)
        #expect(commands == [Command(ForgetDevicesCommand(Array(page.prefix(256))))])
    }

    @Test func aForgottenDeviceLosesItsCursorsEverywhere() {
        var driver = driver()
        #expect(driver.apply(Command(ForgetDevicesCommand([sighting(1, second: 1)]))).map(\.partition) == [0, 1, 2])
    }
}
