import NIOCore
import RoostModel
import Testing

@testable import RoostProtocol
@testable import RoostSamples

@Suite struct JSONTextTests {
    @Test(arguments: [
        ("", #""""#), ("plain", #""plain""#),
        ("日本語 😀 and more than fifteen bytes/", #""日本語 😀 and more than fifteen bytes/""#),
        ("\"\\\n\u{0}\u{1f}\u{7f}ä", "\"\\\"\\\\\\n\\u0000\\u001f\u{7f}ä\""),
    ])
    func namesAndTextsAreEscapedOnlyAsNeeded(_ text: String, _ quoted: String) {
        var json: JSONText = JSONText(capacity: 0)
        json.object { for _ in 0..<2 { $0.field(text, text) } }
        #expect(String(buffer: json.bytes) == "{\(quoted):\(quoted),\(quoted):\(quoted)}")
    }

    /// A wrong clock or an import can give any time.
    @Test(arguments: [
        (Int64(1_709_251_199_000_009), "2024-02-29T23:59:59.000009Z"),
        (-62_135_596_800_000_000, "0001-01-01T00:00:00.000000Z"),
        (.max, "294247-01-10T04:00:54.775807Z"), (.min, "-290308-12-21T19:59:05.224192Z"),
    ])
    func aTimeIsWrittenInPlace(_ microseconds: Int64, _ text: String) {
        #expect(Timestamps.rfc3339(microseconds) == text)
        #expect(String(buffer: JSONText.object { $0.field("at", time: microseconds) }.bytes) == #"{"at":"\#(text)"}"#)
    }

    @Test func namesThatAreSpeltOutAreThoseOfTheCases() {
        func check<Named: NamedCase>(_ type: Named.Type) {
            for value in Named.allCases { #expect(value.name == "\(value)" && Named(name: "\(value)") == value) }
        }
        check(ConversationType.self)
        check(MemberRole.self)
        check(AccountRole.self)
        check(ConversationRules.Visibility.self)
        check(ConversationRules.History.self)
    }
}
