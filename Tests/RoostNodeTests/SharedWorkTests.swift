import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostNode

@Suite struct SharedWorkTests {
    private func user(_ number: Int) -> UserID { UserID(UUID128(high: 1, low: UInt64(number))) }

    private func people(_ numbers: Range<Int>) -> [UserID: Person] {
        Dictionary(uniqueKeysWithValues: numbers.map { (user($0), Person(user: user($0), username: "u\($0)")) })
    }

    @Test func onlyConfirmationsShareAPacketOfAClearBulkLane() {
        func usesControl(_ message: RaftMessage, hasBulk: Bool = true, isClear: Bool = true) -> Bool {
            var batch = PeerBatch()
            batch.add(raft: RaftEnvelope(partition: 0, fromStore: StoreID(1), toStore: StoreID(2), message: message))
            if hasBulk { batch.acks = [AckBatch(partition: 0, cursors: [])] }
            let (control, bulk) = batch.take { isClear }
            #expect(control.count + bulk.count == (hasBulk ? 2 : 1))
            return !control.isEmpty
        }
        let confirmation = RaftMessage.appendReply(term: 1, success: true, index: 1, conflictTerm: 0)
        #expect(!usesControl(confirmation))
        #expect(usesControl(confirmation, hasBulk: false) && usesControl(confirmation, isClear: false))
        #expect(usesControl(.heartbeatReply(term: 1, read: 1, lastIndex: 1)))
    }

    @Test func aPersonIsKnownOnlyWhileAnyLaterNameCountsAsNew() {
        var recent = RecentPeople()
        recent.add(people(0..<1), askedAt: 10)
        #expect(recent.person(user(0), now: 9 + RecentPeople.maxAge)?.username == "u0")
        #expect(recent.person(user(0), now: 10 + RecentPeople.maxAge) == nil)
    }

    @Test func aFullTableOfPeopleHasRoomAgainOnceTheyAreOld() {
        var recent = RecentPeople()
        recent.add(people(1..<1 + RecentPeople.capacity), askedAt: 0)
        recent.add(people(0..<1), askedAt: 1)
        #expect(recent.person(user(0), now: 1) == nil)
        recent.removeOld(now: RecentPeople.maxAge)
        recent.add(people(0..<1), askedAt: RecentPeople.maxAge)
        #expect(recent.person(user(0), now: RecentPeople.maxAge) != nil)
    }
}
