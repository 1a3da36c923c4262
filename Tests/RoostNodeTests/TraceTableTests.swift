import RoostChat
import RoostModel
import RoostProtocol
import Testing

@testable import RoostNode

@Suite struct TraceTableTests {
    private static let (trace, span) = ("0af7651916cd43dd0448eb211c80319c", "00f067aa0ba902b7")
    private static let text = "00-\(trace)-\(span)-01"
    private func user(_ number: UInt64) -> UserID { UserID(UUID128(high: 0, low: number)) }

    @Test(arguments: [text, "00-\(trace)-\(span)-03", "01-\(trace)-\(span)-01-more"])
    func sampled(given: String) { #expect(TraceParent(given)?.description == Self.text) }

    @Test(arguments: [
        "", "---", "\(text)-", "\(text)0", text.uppercased(), "00-\(trace)-\(span)-00", "ff-\(trace)-\(span)-01",
        "00-\(trace)-\(span)-+1", "00-\(trace)-0000000000000000-01", "00-00000000000000000000000000000000-\(span)-01",
    ])
    func ignored(given: String) { #expect(TraceParent(given) == nil) }

    @Test func aFloodLeavesRoomForOthersAndEndsAtTheNodesLimit() {
        var budget = TraceBudget()
        let ofOne = (0..<1_000).count { _ in budget.admits(user(0), now: 1) }
        let ofMany = (1..<1_000 as Range<UInt64>).count { budget.admits(user($0), now: 1) }
        #expect(ofOne == 10 && ofMany == 90)
    }

    @Test func aRepeatedIDGetsFewLinesAndAnotherSendersNone() throws {
        var table = TraceTable()
        let message = TracedMessage(try #require(TraceParent(Self.text)), sender: user(1), id: MessageID(.zero))
        let lines = [user(2), user(1)].map { sender in
            (0..<100).count { _ in
                _ = table.insert(message)
                return table.takeLine("delivering", message.id, from: sender) != nil
            }
        }
        let next = table.takeLine("applied", message.id, from: user(1))
        #expect(lines == [0, 2] && next != nil)
        table.remove(message)
        #expect(table.isEmpty)
    }
}
