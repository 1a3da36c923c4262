import RoostModel
import Testing

@testable import RoostImport

@Suite("Threads and polls of Slack and Telegram") struct ThreadImportTests {
    private func slack(_ entries: String..., partSize: Int = 5_000) throws -> Converted {
        let day: String = entries.map { #"{"user":"U1",\#($0)}"# }.joined(separator: ",")
        let files: [String: String] = ["channels.json": #"[{"id":"C1","name":"a"}]"#, "a/2020-01-01.json": "[\(day)]"]
        return try Converted(.slack, files, partSize: partSize)
    }

    /// Each entry's id is also its time.
    private func telegram(_ entries: KeyValuePairs<Int, String>) throws -> Converted {
        let messages: String = entries.map { #"{"id":\#($0),"date_unixtime":\#($0),"from_id":1,"actor_id":1,\#($1)}"# }
            .joined(separator: ",")
        return try Converted(
            .telegram, ["result.json": #"{"id":1,"type":"private_supergroup","messages":[\#(messages)]}"#])
    }

    private let topic: String = #""type":"service","action":"topic_created","title":"Trips""#
    private func answer(to id: Int) -> String { #""text":"a","reply_to_message_id":\#(id)"# }
    private func threads(_ found: Converted) -> [Int64?] { found.messages.map { $0["thread"].integer } }

    /// What is left of `newer` once the cluster has `earlier`.
    private func rest(of newer: Converted, after earlier: Converted, hasMembers: Bool = true) throws -> Converted {
        var (rest, references): (Converted, References) = (
            newer, References(of: newer.history.chats[0], in: newer.history)
        )
        for message in earlier.stored { references.add(message) }
        _ = rest.history.resolve(references, of: 0)
        _ = rest.history.skip(try rest.overlap(with: earlier), of: 0, start: 0, hasMembers: hasMembers)
        try rest.convert()
        return rest
    }

    // MARK: Slack

    @Test func repliesAndBroadcasts() throws {
        let found: Converted = try slack(
            #""ts":"1","thread_ts":"1","text":"root""#, #""ts":"2","text":"other""#,
            #""ts":"3","thread_ts":"1","text":"a""#,
            #""ts":"4","thread_ts":"1","subtype":"thread_broadcast","text":"\#(String(repeating: "b", count: 70_000))""#
        )
        #expect(threads(found) == [nil, nil, 1, 1, 1])
        #expect(found.messages.map { $0["also_in_main"].isTrue } == [false, false, false, true, true])
    }

    @Test(arguments: [#""ts":"1","subtype":"tombstone""#, #""ts":"1","subtype":"channel_join""#])
    func theFirstReplyTakesThePlaceOfAMissingRoot(root: String) throws {
        let found: Converted = try slack(
            root, #""ts":"2","thread_ts":"1","subtype":"thread_broadcast","text":"a""#,
            #""ts":"3","thread_ts":"1","text":"b""#)
        #expect(threads(found) == [nil, 1] && found.notes("replies whose original is missing"))
    }

    @Test func aLaterPartRepeatsTheRoot() throws {
        let found: Converted = try slack(
            #""ts":"2","thread_ts":"1","text":"a""#, #""ts":"3","thread_ts":"1","text":"b""#, partSize: 1)
        #expect(found.texts == ["a", "a", "b"] && threads(found) == [nil, nil, 1])
    }

    @Test func aLaterExportContinuesAStoredThread() throws {
        let (a, b): (String, String) = (
            #""ts":"2","thread_ts":"1","text":"a""#, #""ts":"3","thread_ts":"1","text":"b""#
        )
        let c: String = #""ts":"4","thread_ts":"1","text":"c""#
        #expect(try threads(rest(of: slack(c), after: slack(#""ts":"1","text":"root""#, a))) == [-1])
        // Neither export has the root, and the newer one's first reply is in a thread already.
        #expect(try threads(rest(of: slack(b, c), after: slack(a, b))) == [-1])
    }

    @Test func aReplyThatWasStoredInTheMainLineStaysThereWhenItIsEdited() throws {
        let root: String = #""ts":"1","text":"root""#
        let earlier: Converted = try slack(root, #""ts":"2","text":"a""#)
        let newer: Converted = try slack(
            root, #""ts":"2","thread_ts":"1","text":"b","edited":{"ts":"3"}"#, #""ts":"4","thread_ts":"1","text":"c""#)
        let found: Converted = try rest(of: newer, after: earlier)
        #expect(found.texts == ["root", "b", "c"] && threads(found) == [nil, nil, 1])
    }

    @Test(arguments: [false, true]) func anInterruptedImportRepeatsItsRepliesForTheirFollowers(isDone: Bool) throws {
        func export() throws -> Converted {
            try slack(#""ts":"1","text":"root""#, #""ts":"2","thread_ts":"1","text":"a""#, #""ts":"3","text":"b""#)
        }
        #expect(try threads(rest(of: export(), after: export(), hasMembers: isDone)) == (isDone ? [] : [nil, 1, nil]))
    }

    // MARK: Telegram

    @Test func aTopicIsAThreadAndOtherRepliesAreQuotes() throws {
        let found: Converted = try telegram([
            1: topic, 2: answer(to: 1), 3: answer(to: 2), 4: #""text":"general""#, 5: answer(to: 4), 7: answer(to: 6),
        ])
        #expect(threads(found) == [nil, 1, 1, nil, nil, nil])
        #expect(found.messages.map { $0["reply_to"].integer } == [nil, 1, 2, nil, 4, nil])
    }

    @Test func aLaterRangeFindsItsTopic() throws {
        let earlier: Converted = try telegram([1: #""text":"general""#, 2: topic, 3: answer(to: 2)])
        let newer: Converted = try telegram([4: answer(to: 2), 5: answer(to: 3), 6: answer(to: 5), 7: answer(to: 1)])
        #expect(try threads(rest(of: newer, after: earlier)) == [-2, -2, -2, nil])
    }

    private func poll(_ voters: [Int], total: Int, texts: [String] = ["a", "b"]) -> String {
        let answers: String = zip(texts, voters).map { #"{"text":"\#($0)","voters":\#($1)}"# }.joined(separator: ",")
        return #""poll":{"question":"Q","closed":false,"total_voters":\#(total),"answers":[\#(answers)]}"#
    }

    @Test func pollsKeepTheirCountsAndGetNoVoters() throws {
        let found: Converted = try telegram([
            1: poll([0, 0], total: 0), 2: poll([2, 1], total: 2), 3: poll([1, 0], total: 1, texts: ["a", "a"]),
        ])
        #expect(found.texts == ["Q", "Q", "📊 Q\n- a (1)\n- a (0)"] && found.notes("open polls, closed"))
        #expect(found.stored.map { $0.details?.poll?.isMultiple } == [false, true, nil])
        #expect(found.messages.map { $0["poll"]["closed"].isTrue } == [false, true, false])
        #expect(found.messages[1]["poll"]["counts"].items.map(\.integer) == [2, 1])
    }

    @Test func aPollThatWasStoredAsTextStaysSo() throws {
        let earlier: Converted = try telegram([1: #""text":"📊 Q\n- a (1)\n- b (0)""#])
        let newer: Converted = try telegram([1: poll([1, 0], total: 1) + #","edited_unixtime":2"#])
        #expect(try rest(of: newer, after: earlier).records.isEmpty)
    }

    @Test func aLaterExportBringsTheResultOfAPoll() throws {
        let found: Converted = try rest(
            of: telegram([1: poll([1, 0], total: 1)]), after: telegram([1: poll([0, 0], total: 0)]))
        #expect(found.messages.map { $0["poll"]["closed"].isTrue } == [true])
    }
}
