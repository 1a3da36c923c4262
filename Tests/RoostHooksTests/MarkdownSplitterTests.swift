import NIOCore
import RoostProtocol
import Testing

@testable import RoostHooks

@Suite struct MarkdownSplitterTests {
    private func split(_ text: String, maxParts: Int = 1_000) -> [String]? {
        MarkdownSplitter.split(text, maxBytes: 200, maxParts: maxParts)
    }

    @Test func aTextThatFitsIsLeftAlone() {
        let text = String(repeating: "a", count: 198)
        #expect(split(text) == [text] && split(text + "a")?.count == 2)
    }

    @Test(arguments: ["a", "word ", "line\n", "\"\\\t\u{1}", "日本語", "مرحبا ", "🇩🇪", "👩‍👩‍👧", "e\u{301}", "a\n\n\nb"])
    func nothingIsLostAndNoCharacterIsCut(unit: String) throws {
        let text = String(repeating: unit, count: 500)
        let parts = try #require(split(text))
        #expect(parts.allSatisfy { part in JSONText { $0.value(part) }.bytes.readableBytes <= 200 })
        #expect(parts.flatMap { Array($0) }.filter { $0 != "\n" } == Array(text).filter { $0 != "\n" })
    }

    @Test(arguments: ["line\n", "x"])
    func eachPartOfACodeBlockIsCode(unit: String) throws {
        let code = String(repeating: unit, count: 500)
        let parts = try #require(split("````swift\n\(code)\n````"))
        #expect(parts.allSatisfy { $0.hasPrefix("````swift\n\(unit.prefix(1))") && $0.hasSuffix("\n````") })
        #expect(parts.allSatisfy { part in JSONText { $0.value(part) }.bytes.readableBytes <= 200 })
    }

    @Test func tooManyPartsAreRefused() {
        #expect(split(String(repeating: "a", count: 1_000), maxParts: 3) == nil)
        #expect(MarkdownSplitter.split("too long", maxBytes: 5, maxParts: 16) == nil)
    }
}
