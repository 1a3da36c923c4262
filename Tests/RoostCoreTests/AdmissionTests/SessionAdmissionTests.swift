import RoostCore
import Testing

@Suite struct SessionAdmissionTests {
    private static let second: UInt64 = 1_000_000_000

    private static func user(_ number: UInt64) -> UserID { UserID(UUID128(high: 1, low: number)) }

    /// Another one with each call.
    private static func users() -> () -> UserID {
        var last: UInt64 = 1_000_000
        return {
            last += 1
            return user(last)
        }
    }

    /// Accounts that open sessions as fast as they can, whatever they are told, beside people who come once.
    @Test(arguments: [1, 20]) func whoHammersKeepsNobodyOut(accounts: UInt64) {
        var admission = SessionAdmission(perSecond: 250...250, devices: 32)
        var opened = (hammering: 0, others: 0)
        var worst: UInt64 = 0
        let millisecond: UInt64 = 1_000_000
        for step in 0..<10_000 as Range<UInt64> {
            let now = Self.second + step * millisecond
            for attempt in 0..<5 as Range<UInt64> {
                let account = Self.user((step * 5 + attempt) % accounts)
                if case .admitted = admission.admit(account, now: now) { opened.hammering += 1 }
            }
            guard step % 20 == 0 else { continue }
            guard case .admitted(let wait) = admission.admit(Self.user(1_000 + step), now: now) else {
                Issue.record("refused after \(step) ms")
                continue
            }
            opened.others += 1
            worst = max(worst, wait)
        }
        #expect(opened.others == 500)
        #expect(opened.hammering <= Int(accounts) * 96, "\(opened.hammering)")
        #expect(worst <= Self.second)
    }

    @Test func allDevicesOfAUserMayConnectAtOnce() {
        var admission = SessionAdmission(perSecond: 250...250, devices: 32)
        for _ in 0..<32 {
            guard case .admitted = admission.admit(Self.user(1), now: Self.second) else {
                Issue.record("refused")
                return
            }
        }
    }

    @Test func aFewAccountsWithManyDevicesAreNoHerd() {
        func delays(users: UInt64) -> [UInt64] {
            var admission = SessionAdmission(perSecond: 250...250, devices: 32)
            for user in 0..<users { #expect(admission.delay(of: Self.user(user), now: Self.second) == 0) }
            let delays = (0..<50).map { admission.delay(of: Self.user($0 % users), now: Self.second) }
            #expect(admission.delay(of: Self.user(users), now: Self.second) == 0, "a first session does not wait")
            return delays
        }
        #expect(delays(users: 16) == (0..<50).map { $0 * (Self.second / 32) })
        #expect(delays(users: 125) == (0..<50).map { $0 * (Self.second / 250) })
    }

    @Test func aUserAboveTheirRateIsNotRefusedAtOnce() {
        var admission = SessionAdmission(perSecond: 250...250, devices: 1)
        _ = admission.admit(Self.user(1), now: Self.second)
        #expect(admission.delay(of: Self.user(1), now: Self.second) == Self.second)
    }

    @Test func letsInOneTurnAfterTheOther() {
        var admission = SessionAdmission(perSecond: 100...100, devices: 32)
        let users = Self.users()
        let start = 5 * Self.second
        var waits: [UInt64] = []
        func come(_ tries: Int, _ now: UInt64) {
            waits = []
            for _ in 0..<tries {
                if case .admitted(let wait) = admission.admit(users(), now: now) { waits.append(wait) }
            }
        }
        come(1_000, start)
        #expect(waits.count == 101, "a hundredth of a second's worth at once, and those of the next second are held")
        #expect(waits.count { $0 == 0 } == 1)
        #expect(zip(waits.dropFirst(), 1...).allSatisfy { $0 == $1 * 10_000_000 })
        come(1_000, start + Self.second / 2)
        #expect(waits.count == 50)
        come(1_000, start + 100 * Self.second)
        #expect(waits.count == 101, "a long pause gives no more")
    }

    /// Ten thousand come at once, and come back when they are told to, as the client library does: in whole seconds, and up
    /// to half as much later.
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func aHerdIsLetInAtTheRate(seed: UInt64) {
        let perSecond = 400
        var admission = SessionAdmission(perSecond: perSecond...perSecond, devices: 32)
        let users = Self.users()
        var random = SeededGenerator(seed: seed)
        var arrivals = (0..<10_000).map { _ in UInt64.random(in: 0...200_000_000, using: &random) }
        var admitted: [UInt64: Int] = [:]
        var attempts = 0
        var last: UInt64 = 0
        while !arrivals.isEmpty {
            arrivals.sort()
            var again: [UInt64] = []
            // In the order of time: who comes back within this round is looked at in the next.
            let horizon = arrivals[0] + 100_000_000
            for now in arrivals {
                guard now < horizon else {
                    again.append(now)
                    continue
                }
                attempts += 1
                switch admission.admit(users(), now: now) {
                case .admitted(let wait):
                    admitted[(now + wait) / Self.second, default: 0] += 1
                    last = max(last, now + wait)
                case .later(let milliseconds):
                    let seconds = (milliseconds + 999) / 1_000
                    again.append(now + UInt64.random(in: seconds * 1_000...seconds * 1_500, using: &random) * 1_000_000)
                }
            }
            arrivals = again
        }
        #expect(admitted.values.reduce(0, +) == 10_000)
        #expect(admitted.values.allSatisfy { $0 <= perSecond * 11 / 10 + 1 }, "a burst and a second's worth at most")
        #expect(last <= 60 * Self.second, "25 s at the full rate: \(last / Self.second) s")
        #expect(attempts <= 50_000, "\(attempts)")
    }

    /// Half of a dead node's 10,000 clients, at a loop whose timers are so late. They come within two seconds.
    private func storm(lateness: UInt64) -> (seconds: Double, attempts: Int, batch: Int, hold: UInt64) {
        var admission = SessionAdmission(perSecond: 250...1_500, devices: 32, maxHold: 2_500_000_000)
        let users = Self.users()
        var random = SeededGenerator(seed: 1)
        let millisecond: UInt64 = 1_000_000
        var arrivals = Dictionary(grouping: 0..<5_000 as Range<UInt64>) { $0 * 2 / 5 }.mapValues(\.count)
        var line: [UInt64] = []
        var (tick, due) = (UInt64(0), UInt64.max)
        var (attempts, batch, hold) = (0, 0, UInt64(0))
        while !arrivals.isEmpty || !line.isEmpty {
            let now = tick * millisecond
            for _ in 0..<(arrivals.removeValue(forKey: tick) ?? 0) {
                attempts += 1
                switch admission.admit(users(), now: now) {
                case .admitted(let wait): if wait > 0 { line.append(now) }
                case .later(let milliseconds):
                    let told = (milliseconds + 999) / 1_000 * 1_000
                    arrivals[tick + .random(in: told...told * 3 / 2, using: &random), default: 0] += 1
                }
            }
            if now >= due {
                let count = line.count - admission.timerRang(now: now)
                (due, batch, hold) = (.max, max(batch, count), max(hold, now - line[0]))
                line.removeFirst(count)
            }
            if !line.isEmpty, let delay = admission.setTimer(now: now) { due = now + delay + lateness * millisecond }
            tick += 1
        }
        return (Double(tick) / 1_000, attempts, batch, hold)
    }

    @Test(arguments: [(0, 3.3...3.5), (4, 5.5...6.0), (40, 13.0...14.5)])
    func theRateFollowsTheLoop(lateness: UInt64, seconds: ClosedRange<Double>) {
        let storm = storm(lateness: lateness)
        #expect(seconds.contains(storm.seconds), "no turn is left unused")
        #expect(storm.batch <= 7 + Int(lateness) / 4, "nothing is caught up in a burst")
        #expect(storm.hold < 5 * Self.second, "nobody is held until their upgrade times out")
        #expect(storm.attempts <= (lateness < 10 ? 6_500 : 20_000))
    }
}
