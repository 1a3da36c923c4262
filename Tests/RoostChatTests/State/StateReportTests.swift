import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct StateReportTests {
    private func report(bytes: Int) -> MessageReport {
        MessageReport(conversation: group(1), seq: 1, reporter: user(2), reason: String(repeating: "a", count: bytes))
    }

    @Test(arguments: [(6, 1_024, true), (6, 1_025, false), (7, 4_096, true)])
    func theRulesOfAnEntrysVersionLimitItsReason(version: Int, bytes: Int, isAccepted: Bool) throws {
        var machine = Machine()
        machine.create(group(1), by: user(1), with: [user(2)])
        machine.send(1, to: group(1), from: user(1))
        let stored: Command = try .decoded(Command(report(bytes: bytes).revised(for: UInt16(version))).encoded)
        let result = machine.apply(stored)
        let expected: CommandResult = isAccepted ? .done : .rejected(.invalid)
        #expect(result == expected)
        #expect(machine.state.reports.allSatisfy { $0.revision == PeerFrameCodec.roost2 })
    }

    @Test func onlyALongReasonWaitsForTheUpgrade() {
        #expect(Command(report(bytes: 1_024)).spoken(in: 6)?.since == PeerFrameCodec.oldest)
        #expect(Command(report(bytes: 1_025)).spoken(in: 6) == nil)
    }
}
