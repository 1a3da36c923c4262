import RoostChat
import Testing

@testable import RoostNode

@Suite struct UserRatesTests {
    private let second: UInt64 = 1_000_000_000
    private var limits = ClusterConfig.Limits()

    init() {
        limits.messagesPerSecondUser = 1
        limits.bytesPerSecondUser = 100
        limits.deliveriesPerSecondUser = 100
        limits.coldRowsPerSecondUser = 0
    }

    @Test func fiveSecondsOfMessagesComeAtOnce() {
        var rates = UserRates()
        let waits = (0..<6).map { _ in rates.chargeRateLimit(of: 1, limits, now: second) }
        #expect(waits == [nil, nil, nil, nil, nil, second])
    }

    @Test func aLargeMessagePassesAndIsPaidAfterwards() {
        var rates = UserRates()
        let waits = [second, second, 10 * second].map { rates.chargeRateLimit(of: 1_000, limits, now: $0) }
        #expect(waits.map { $0 == nil } == [true, false, true])
    }

    @Test func sharesAreSeparate() {
        var rates = UserRates()
        rates.charge(.deliveries, 200, limits, now: second)
        rates.charge(.coldRows, 1_000_000, limits, now: second)
        #expect(rates.wait(for: .deliveries, limits, now: second) == second + second / 100)
        #expect(rates.wait(for: .backlog, limits, now: second) == nil)
        #expect(rates.wait(for: .coldRows, limits, now: second) == nil, "0 is no limit")
    }

    @Test func sharesOutlastTheDevices() {
        var rates = UserRates()
        rates.charge(.backlog, DeliveryWindow.readLimit, limits, now: second)
        rates.disconnected()
        #expect(rates.wait(for: .backlog, limits, now: second) != nil)
        #expect(!rates.isRested(at: second))
        #expect(rates.isRested(at: second + UInt64(DeliveryWindow.readLimit) * second / 100))
    }
}
