import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct MissedNewsTests {
    @Test func aChatThatABlockHasHiddenFromTheStartIsNotRepeated() {
        var machine = Machine()
        machine.apply(Command(SetBlockedCommand(user(2), by: user(1), true, opens: true)))
        func missed(by user: UserID) -> [ConversationID] {
            var session = SubscribedSession(
                slot: 1, session: SessionID(1), generation: Generation(term: 1, count: 1), user: user,
                device: DeviceID(validated: "phone"), startAt: 0, signals: true)
            session.untoldMilliseconds = 1_000
            return machine.state.missedNews(of: session, after: 0).map(\.conversation)
        }
        #expect(missed(by: user(1)) == [])
        #expect(missed(by: user(2)) == [ConversationID(direct: user(1), user(2))])
    }
}
