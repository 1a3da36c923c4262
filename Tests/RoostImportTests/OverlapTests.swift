import Foundation
import RoostModel
import Testing

@testable import RoostImport

@Suite("Recognising the messages of an earlier import")
struct OverlapTests {
    /// A message a minute. Those in `late` are dated a second later.
    private func iPhone(_ numbers: Range<Int>, late: Set<Int> = [], second: String = "Bo") throws -> Converted {
        let lines = numbers.map {
            "[20.02.23, 10:\(10 + $0):\(late.contains($0) ? 31 : 30)] \($0 % 2 == 0 ? "Anna" : second): number \($0)\n"
        }
        return try Converted(.whatsapp, ["_chat.txt": lines.joined()])
    }

    /// A chat of the users 1 and 2, in which this account's ids begin at `firstID`.
    private func telegram(_ numbers: Range<Int>, firstID: Int, with other: Int) throws -> Converted {
        let messages = numbers.map {
            #"{"id":\#(firstID + $0),"date_unixtime":\#(1_000 + 60 * $0),"from_id":\#(1 + $0 % 2),"text":"n\#($0)"}"#
        }
        let file = #"{"id":\#(other),"type":"personal_chat","messages":[\#(messages.joined(separator: ","))]}"#
        return try Converted(.telegram, ["result.json": file])
    }

    @Test(arguments: [[1, 4], [0, 5, 9], Set(0..<10)] as [Set<Int>])
    func stampsThatAreASecondApart(late: Set<Int>) throws {
        for (first, second) in [(late, Set<Int>()), (Set<Int>(), late)] {
            var newer = try iPhone(0..<12, late: second)
            let overlap = try newer.overlap(with: iPhone(0..<10, late: first))
            #expect(overlap.known == 10 && overlap.verdict(name: "", members: 2) == .same)
            _ = newer.history.skip(overlap, of: 0, start: 0, hasMembers: true)
            try newer.convert()
            #expect(newer.texts == ["number 10", "number 11"])
        }
    }

    @Test func androidLeavesOutTheSeconds() throws {
        let lines = (0..<10).map {
            "20.02.23, 10:\(10 + $0) - \($0 % 2 == 0 ? "Anna" : "Bo"): \($0 == 3 ? "<Media omitted>" : "number \($0)")\n"
        }
        let overlap = try Converted(.whatsapp, ["_chat.txt": lines.joined()]).overlap(with: iPhone(0..<10))
        #expect(overlap.known == 10 && overlap.late.texts == 1 && overlap.verdict(name: "", members: 2) == .same)
    }

    @Test func aRepeatedWordIsANewMessage() throws {
        func chat(_ seconds: Int...) throws -> Converted {
            try Converted(.whatsapp, ["_chat.txt": seconds.map { "[20.02.23, 10:00:\($0)] A: ok\n" }.joined()])
        }
        var newer = try chat(10, 11, 12)
        let (earlier, overlap) = (try chat(11, 12), try newer.overlap(with: chat(11, 12)))
        _ = newer.history.skip(overlap, of: 0, start: 0, hasMembers: true)
        try newer.convert()
        #expect(overlap.known == 2 && Set((earlier.stored + newer.stored).map(\.id)).count == 3)
    }

    @Test func anotherPhonesNamesAreAskedAbout() throws {
        let overlap = try iPhone(0..<12, late: [1, 2, 3], second: "Bob").overlap(with: iPhone(0..<10))
        #expect(overlap.known == 5 && overlap.verdict(name: "", members: 2) == .doubtful && overlap.senders.count == 2)
    }

    @Test("Another Telegram account has other ids", arguments: [(0, -2), (0, 2), (0, 500), (6, -6)])
    func anotherAccount(start: Int, firstID: Int) throws {
        let earlier = try telegram(0..<6, firstID: 10, with: 2)
        var newer = try telegram(start..<9, firstID: 10 + firstID, with: 1)
        #expect(newer.history.chats[0].mirrorID == earlier.history.chats[0].id)
        let overlap = try newer.overlap(with: earlier)
        #expect(overlap.known == 6 - start && !overlap.isShifted)
        _ = newer.history.skip(overlap, of: 0, start: 0, hasMembers: true)
        try newer.convert()
        #expect(newer.texts == ["n6", "n7", "n8"])
        #expect(Set(newer.stored.map(\.id)).isDisjoint(with: earlier.stored.map(\.id)))
    }

    @Test func aRepeatedImportHasNoRecords() throws {
        var again = try telegram(0..<6, firstID: 1, with: 2)
        _ = again.history.skip(try again.overlap(with: again), of: 0, start: 0, hasMembers: true)
        try again.convert()
        #expect(again.records.isEmpty)
    }

    @Test(arguments: [("private_supergroup", true), ("public_channel", true), ("private_group", false)])
    func aReplyFindsItsOriginalInAnEarlierRangeWhereIDsAreStable(type: String, isStable: Bool) throws {
        func range(_ id: Int) -> String {
            let message =
                #"{"id":\#(id),"date_unixtime":\#(id),"from_id":1,"reply_to_message_id":\#(id - 1),"text":"a"}"#
            return #"{"id":1,"type":"\#(type)","messages":[\#(message)]}"#
        }
        var stored = try Converted(.telegram, ["result.json": range(1)])
        for id in 2...3 {
            var newer = try Converted(.telegram, ["result.json": range(id)])
            var references = References(of: newer.history.chats[0], in: newer.history)
            for message in stored.stored { references.add(message) }
            #expect(newer.history.resolve(references, of: 0) == (isStable ? [1: 1] : [:]))
            #expect(newer.notes("replies whose") == !isStable)
            _ = newer.history.skip(try newer.overlap(with: stored), of: 0, start: 0, hasMembers: true)
            try newer.convert()
            stored = newer
        }
    }

    @Test func titlesOfTopicsThatAnEarlierImportLackedAreLeftOut() throws {
        let topic = #"{"id":1,"type":"service","action":"topic_created","title":"T","date_unixtime":1,"actor_id":1},"#
        let first = #"{"id":2,"date_unixtime":5,"from_id":1,"text":"a"}"#
        let second = #",{"id":3,"date_unixtime":9,"from_id":1,"reply_to_message_id":1,"text":"b"}"#
        let earlier = try Converted(.telegram, ["result.json": #"{"id":1,"messages":[\#(first)]}"#])
        var newer = try Converted(.telegram, ["result.json": #"{"id":1,"messages":[\#(topic + first + second)]}"#])
        #expect(newer.history.skip(try newer.overlap(with: earlier), of: 0, start: 4_000_000, hasMembers: true) == 1)
        try newer.convert()
        #expect(newer.texts == ["b"] && newer.notes("titles of topics"))
    }
}
