import RoostModel
import Testing

@testable import RoostFuzzing
@testable import RoostImport

@Suite struct PartSizeTests {
    /// Every part repeats the chat's members, so parts of a fixed size would cost people times messages.
    @Test func theMembersOfALargeChatAreASmallShareOfItsRecords() throws {
        let people = (0..<2_000).map { #""U\#($0)""# }
        let messages = (0..<20_000).map { #"{"ts":"\#(1_577_836_800 + $0)","user":\#(people[$0 % people.count])}"# }
        let files = [
            "channels.json": #"[{"id":"C1","name":"a","members":[\#(people.joined(separator: ","))]}]"#,
            "a/2020-01-01.json": "[\(messages.joined(separator: ","))]",
        ]
        let history = try MemoryArchive(files.mapValues { Array($0.utf8) }).history(.slack) { _ in }
        var mark = History.Bookmark()
        var sizes: [Int] = []
        while let part = try history.part(at: &mark) { sizes.append(part.messages) }
        #expect(sizes == [16_000, 4_000])
    }
}
