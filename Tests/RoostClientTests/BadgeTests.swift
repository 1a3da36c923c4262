import RoostModel
import Testing

@testable import RoostClient

@Suite(.timeLimit(.minutes(5))) struct BadgeTests {
    private let id: ConversationID = MachineHarness.conversation
    private let me: UserID = UserID(MachineHarness.id(1).uuid)
    private let bob: UserID = UserID(MachineHarness.id(2).uuid)

    /// Five messages are unread, two of which mention the user, and so is one reply in a followed thread.
    private func makeState(type: String = "group", notify: String? = nil, last: MessageRecord? = nil) -> ChatState {
        var state = ChatState(me: me)
        state.notify = .mentions
        state.receive(
            ConversationRecord(
                id: id, type: type, lastMessage: last, lastSeq: 6, unread: 5, mentions: 2, threadUnread: 1,
                totalUnread: 6, priorityUnread: 3, notify: notify))
        return state
    }

    private func message(_ seq: UInt64, from sender: UserID) -> MessageRecord {
        MessageRecord(id: MachineHarness.id(seq), conversation: id, seq: seq, sender: sender, sentAt: 1, type: "text")
    }

    @Test func theLevelAppliesToGroupsWithoutTheirOwn() {
        let states = [makeState(), makeState(notify: "all"), makeState(type: "direct"), makeState(type: "self")]
        #expect(states.compactMap { $0.summary(of: id)?.badge } == [3, 6, 6, 6])
    }

    @Test func onlyAnOwnMessageThatWasNotScheduledReadsTheMentions() {
        var (state, scheduled) = (makeState(), message(8, from: me))
        scheduled.scheduled = true
        state.receive(message(7, from: bob))
        state.receive(scheduled)
        #expect(state.summary(of: id)?.badge == 3)
        #expect(state.summary(of: id)?.unread == 6)
        state.receive(message(9, from: me))
        state.receive(message(10, from: bob))
        #expect(state.summary(of: id)?.badge == 1)
    }

    @Test func aMessageThatCrossedTheUsersOwnCanStillBeRead() {
        var state = makeState()
        state.receive(message(7, from: bob))
        state.receive(message(8, from: me))
        #expect(state.see(id, upTo: nil) == 8)
        state.receive(message(9, from: me))
        #expect(state.see(id, upTo: nil) == nil)
    }

    @Test func expiryAndReadingLowerItWithoutAConnection() {
        var mention = message(6, from: bob)
        (mention.mentions, mention.expiresAt) = (["all"], 10)
        var state = makeState(last: mention)
        state.now = 11
        state.expire()
        #expect(state.summary(of: id)?.badge == 2)
        _ = state.see(id, upTo: nil)
        #expect(state.summary(of: id)?.badge == 1)
    }
}
