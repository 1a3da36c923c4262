import Foundation
import RoostSystem
import Testing

extension ProcessSuite {
    /// `ROOST_ATTACKS=all`, or names separated by commas, runs attacks in full and judges their times too.
    @Suite("Hostile accounts")
    struct AbuseTests {
        private static let named = ProcessInfo.processInfo.environment["ROOST_ATTACKS"]
        private static let names =
            named == "all" ? Attack.all.map(\.name) : (named ?? "calls,silence").components(separatedBy: ",")

        /// Times say nothing on a busy machine, so the usual run is short and checks only what nobody may lose.
        @Test("Others lose nothing, and no node is held for dead", .timeLimit(.minutes(6)), arguments: names)
        func othersAreUnharmed(byAttack name: String) async throws {
            let attack = try #require(Attack.all.first { $0.name == name }, "choose from \(Attack.all.map(\.name))")
            let isInFull = Self.named != nil
            let run = AbuseRun(rate: isInFull ? 200 : 50, seconds: isInFull ? 10 : 2, attackerCompetes: !isInFull)
            let directory = NSTemporaryDirectory() + "roost-abuse-test-\(newID())"
            defer { if !isInFull { try? FileManager.default.removeItem(atPath: directory) } }
            ProcessSetup.raiseFileLimit()

            let result = try await run.suffer(attack, in: directory)

            #expect(result.deaths == 0)
            #expect(result.losses == [])
            #expect(name != "calls" || result.outcome.contains("200 × "), "the attack takes place: \(result.outcome)")
            if isInFull {
                print("\(attack.summary)\n\(result.outcome)")
                AbuseResult.table([result], run.rule).forEach { print($0) }
                #expect(result.broken(run.rule) == [], "data and logs are in \(directory)")
            }
        }
    }
}
