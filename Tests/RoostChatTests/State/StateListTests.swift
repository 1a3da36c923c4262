import NIOCore
import RoostChat
import RoostModel
import Testing

/// What a user asks for costs its page, whatever others have done to him.
@Suite struct StateListTests {
    private let victim = user(1)
    private let friend = user(2)

    /// The attack: more than six hundred groups as large as can be, all in one partition, with the victim in them.
    private func crowded(groups: UInt64 = 624, members: UInt64 = 1_024) -> Machine {
        var machine = Machine()
        let crowd = (10..<10 + members - 2).map { user($0) }
        for number in 1...groups {
            // Nobody may make that many alone.
            let owner = number <= 16 ? user(3) : user(1_000_000 + number / 16)
            machine.create(group(number), by: owner, with: [victim] + crowd, name: String(repeating: "n", count: 256))
        }
        return machine
    }

    @Test func noAnswerOutgrowsItsFrame() throws {
        let machine = crowded()
        let places = machine.state.conversations(of: victim, limit: 100)
        #expect(places.count == 100)
        let snapshots = places.compactMap { machine.state.conversation($0.conversation, for: victim) }
        #expect(snapshots.allSatisfy { $0.memberCount == 1_024 && $0.members.count == 100 })
        #expect(snapshots.allSatisfy { $0.members.contains { $0.user == victim } })
        let reply = ReadReply(id: 1, outcome: .answered(ConversationsRead([], for: victim).answer(snapshots)))
        var frame = ByteBuffer()
        #expect(PeerFrameCodec.encode(.readReplies([reply]), into: &frame))
        #expect(frame.readableBytes < 1 << 20)
    }

    @Test func theLatestActivityComesFirst() {
        var machine = Machine()
        for number in 1...9 as ClosedRange<UInt64> {
            machine.apply(
                Command(
                    CreateConversationCommand(
                        id: group(number), type: .group, name: nil, creator: victim, members: [friend])),
                stamp: Int64(number) * 10)
        }
        machine.send(1, to: group(3), from: friend, stamp: 200)
        machine.send(2, to: group(1), from: friend, stamp: 300)
        machine.change(group(8), .remove, [victim], by: victim)
        for restarts in [false, true] {
            if restarts { machine.restart() }
            var seen: [ConversationID] = []
            var place: ConversationPlace?
            repeat {
                let page = machine.state.conversations(of: victim, after: place, limit: 3)
                seen += page.map(\.conversation)
                place = page.last
            } while place != nil
            #expect(seen == [1, 3, 9, 7, 6, 5, 4, 2].map { group($0) })
            #expect(machine.state.currentConversationCount(of: victim) == 8)
            #expect(machine.state.checkInvariants().isEmpty)
        }
    }

    @Test func everybodySeesHimselfAmongTheMembers() throws {
        let machine = crowded(groups: 1)
        for viewer in [victim, user(3), user(10), user(900), user(1_031)] {
            let members = try #require(machine.state.conversation(group(1), for: viewer)).members.map(\.user)
            #expect(members.count == 100 && members.contains(viewer) && members == members.sorted())
        }
        var all: [UserID] = []
        while true {
            let page = machine.state.members(of: group(1), after: all.last, limit: 300)
            if page.isEmpty { break }
            all += page.map(\.user)
        }
        #expect(all == machine.state.members(of: group(1)))
    }

    @Test func contactsHaveWrittenInASharedConversation() {
        var machine = crowded(groups: 3, members: 4)
        machine.create(group(10), by: friend, with: [user(50)])
        for (number, sender) in [user(3), user(10), friend].enumerated() {
            machine.send(UInt64(number), to: sender == friend ? group(10) : group(2), from: sender)
        }
        let others = [friend, user(3), user(10), user(11), user(50), user(99)]
        #expect(machine.state.contacts(of: victim, among: others) == [user(3), user(10)])
        #expect(machine.state.contacts(of: user(50), among: others) == [friend])
        #expect(machine.state.contacts(of: user(3), among: [victim]).isEmpty)
        machine.change(group(2), .remove, [victim], by: victim)
        #expect(machine.state.contacts(of: victim, among: others).isEmpty)
    }

    /// By id, whatever is sent meanwhile; of those in which nothing was sent since, none.
    @Test func whatChangedIsFoundStepByStep() {
        var machine = Machine()
        for number in 1...20 as ClosedRange<UInt64> {
            machine.create(group(number), by: victim, with: [friend])
            machine.send(number, to: group(number), from: friend, stamp: Int64(number) * 10)
        }
        func changed(_ after: Int64, from first: UInt64? = nil, among: [UInt64] = [], limit: Int = 99) -> [UInt64] {
            machine.state.changedConversations(
                of: victim, after: after, from: first.map { group($0) }, among: among.map { group($0) }, limit: limit
            ).map(\.uuid.low)
        }
        #expect(changed(0) == Array(1...20))
        #expect(changed(150) == Array(16...20))
        #expect(changed(0, from: 5, limit: 3) == [5, 6, 7])
        #expect(changed(150, among: [3, 17, 99]) == [17])
        #expect(changed(machine.state.lastSentAt).isEmpty)
        machine.send(100, to: group(2), from: friend, stamp: 0)
        #expect(changed(200) == [2])
    }
}
