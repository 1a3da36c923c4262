import NIOCore
import RoostModel
import Testing

@testable import RoostImport
@testable import RoostProtocol

@Suite struct LinearTextTests {
    @Test(arguments: [
        ("aabaaab", "aaab", true), ("ababac", "abac", true), ("abab", "abac", false), ("a", "", true), ("", "a", false),
        ("🇩🇪://", "://", true),
    ])
    func aPartIsFound(text: String, part: String, isFound: Bool) { #expect(text.containsBytes(of: part) == isFound) }

    @Test func onlyAnOverlongRunOfMarksIsBroken() {
        let usual = String(repeating: "ệ שָׁלוֹם ", count: 200)
        #expect(usual.withBoundedMarks.utf8.elementsEqual(usual.utf8))
        let marks = String(repeating: "\u{301}\u{316}", count: 150)
        #expect(marks.withBoundedMarks.unicodeScalars.split(separator: "\u{34f}").map(\.count) == [128, 128, 44])
    }

    @Test(arguments: ["\u{301}\u{316}", #"\u0301\u0316"#])
    func everyStringOfAFrameOrBodyHasBoundedMarks(pair: String) throws {
        let body = try JSONBody(ByteBuffer(string: #"{"name":"\#(String(repeating: pair, count: 150))"}"#))
        let name: String = try body.required("name")
        #expect(name.unicodeScalars.split(separator: "\u{34f}").map(\.count) == [128, 128, 44])
    }

    @Test(arguments: [("rich_text_quote", "> a\n> b"), ("header", "**a**\n**b**")])
    func nestedBlocksAreMarkedOnce(type: String, expected: String) {
        let block = (0..<20).reduce(#"{"type":"text","text":"a\nb"}"#) { inner, _ in
            #"{"type":"\#(type)","elements":[\#(inner)]}"#
        }
        #expect(SlackPayload(Array(#"{"blocks":[\#(block)]}"#.utf8))?.text == expected)
    }
}
