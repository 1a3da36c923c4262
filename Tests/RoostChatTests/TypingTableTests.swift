import RoostChat
import RoostModel
import Testing

@Suite struct TypingTableTests {
    private let ada = UserID(foldedUsername: "ada")
    private let bob = UserID(foldedUsername: "bob")
    private let talk = ConversationID(UUID128(high: 1, low: 1))

    @Test func tellsEverybodyWhoIsTyping() {
        var table = TypingTable()
        #expect(table.note(ada, isTyping: true, in: talk, now: 0) == [ada])
        #expect(table.note(bob, isTyping: true, in: talk, now: 5) == [ada, bob].sorted())
        #expect(table.note(ada, isTyping: false, in: talk, now: 6) == [bob])
        // Who says nothing any more has stopped.
        #expect(table.note(ada, isTyping: true, in: talk, now: 6 + TypingTable.lifetime) == [ada])
        #expect(table.note(ada, isTyping: false, in: talk, now: 7 + TypingTable.lifetime) == [])
    }

    @Test func itIsBounded() {
        var table = TypingTable()
        for number in 1...10_000 as ClosedRange<UInt64> {
            _ = table.note(ada, isTyping: true, in: ConversationID(UUID128(high: 2, low: number)), now: 0)
        }
        #expect(table.note(ada, isTyping: true, in: talk, now: 1) == nil)
        #expect(table.note(ada, isTyping: true, in: talk, now: TypingTable.lifetime) == [ada])
        let crowd = (1...99 as ClosedRange<UInt64>).map { UserID(UUID128(high: 3, low: $0)) }
        for user in crowd { _ = table.note(user, isTyping: true, in: talk, now: TypingTable.lifetime) }
        #expect(table.note(bob, isTyping: true, in: talk, now: TypingTable.lifetime) == nil)
    }
}
