import Testing

@Suite("Attacks and their judgement")
struct AbuseResultTests {
    private let calm = AbuseResult(
        attack: "none", alone: .init(p50: 3, p99: 10), attacked: .init(p50: 4, p99: 20), grownMegabytes: 256,
        outcome: "200 × 1")

    @Test func twiceAsLongIsAllowed() {
        #expect(calm.broken(AbuseRule()).isEmpty)
    }

    @Test func eachHarmIsALine() {
        let harms: [(String, (inout AbuseResult) -> Void)] = [
            ("p99", { $0.attacked.p99 = 20.1 }),
            ("event loop", { ($0.isJudgedByLoopShare, $0.attacked.loopLoad, $0.attacked.p99) = (true, 0.11, 99) }),
            ("take place", { $0.outcome = "" }),
            ("dead", { $0.deaths = 1 }),
            ("grew", { $0.grownMegabytes = 257 }),
            ("operator", { $0.silences = 1 }),
            ("login", { $0.failures = ["login: nobody answers"] }),
            ("lost", { $0.losses = ["lost 1"] }),
        ]
        for (word, harm) in harms {
            var result = calm
            harm(&result)
            let lines = result.broken(AbuseRule())
            #expect(lines.count == 1 && lines[0].contains(word), "\(word): \(lines)")
            #expect(AbuseResult.table([result], AbuseRule()).last?.hasSuffix("FAILED") == true)
        }
    }

    @Test func aMetricIsFoundByItsWholeName() {
        let text = "# TYPE roost_deaths_total counter\nroost_deaths_total_of_old 7\nroost_deaths_total 2\n"
        #expect(NodeWatch.value("roost_deaths_total", in: text) == 2)
        #expect(NodeWatch.value("roost_deaths", in: text) == nil)
    }

    @Test func attacksHaveNamesOfTheirOwn() {
        #expect(Set(Attack.all.map(\.name)).count == Attack.all.count)
    }
}
