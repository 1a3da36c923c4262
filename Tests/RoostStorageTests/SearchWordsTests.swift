import Foundation
import NIOCore
import RoostModel
import Testing

@testable import RoostStorage
@testable import RoostStorageAPI

@Suite("The words of a search") struct SearchWordsTests {
    private static let spaced = [
        "apple", "Łódź", "Işık", "Straße", "Ёлка", "ΟΔΌΣ", "שָׁלוֹם", "مَرْحَبًا", "हिन्दी", "Nẵng", "x2", "ＡＢＣ",
    ]
    private static let glyphs = ["上", "海", "風", "フ", "ァ", "ガ", "を", "ป", "ชุ", "นี้", "김", "수", "ក", "မ", "✅", "👍🏽", "🇩🇪"]
    private static let gaps = [" ", ", ", "。", "\n", "-", "\u{3000}", "’"]

    private struct Source {
        var generator: SeededGenerator

        mutating func pick(_ list: [String]) -> String { list.randomElement(using: &generator) ?? "" }
        mutating func number(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &generator) }
        mutating func run() -> [String] { (0..<number(1...12)).map { _ in pick(glyphs) } }

        mutating func text() -> String {
            (0..<number(0...8)).map { _ in (number(0...1) == 0 ? pick(spaced) : run().joined()) + pick(gaps) }.joined()
        }

        /// Any scalars, most of them from the blocks that are in use.
        mutating func noise() -> String {
            let values = (0..<number(0...30)).map { _ in number(0...[0x7f, 0x1100, 0x3400, 0x1ffff][number(0...3)]) }
            return String(String.UnicodeScalarView(values.compactMap { Unicode.Scalar($0) }))
        }
    }

    private func folded(_ text: String) -> [[UInt8]] { SearchWords.of(text).map { Array($0.folded.utf8) } }

    /// What the index answers.
    private func isCandidate(_ text: String, for pattern: SearchPattern) -> Bool {
        var written = ByteBuffer()
        SearchWords.write(text, into: &written)
        let tokens = written.readableBytesView.split(separator: UInt8(ascii: " "))
        return pattern.beginnings.allSatisfy { forms in
            forms.beginnings.contains { beginning in tokens.contains { $0.starts(with: beginning.utf8) } }
        }
    }

    @Test(arguments: UInt64(1)...10) func anyPartOfARunAndAnyBeginningOfAWordIsFound(seed: UInt64) throws {
        var source = Source(generator: SeededGenerator(seed: seed))
        for _ in 0..<100 {
            let (run, word) = (source.run(), source.pick(Self.spaced))
            let start = source.number(0...run.count - 1)
            let part = run[start...source.number(start...run.count - 1)].joined()
            let text = source.text() + run.joined() + word + source.pick(Self.gaps) + source.text()
            let pattern = SearchPattern("\(word.prefix(source.number(1...6))) \(part)")
            #expect(pattern.matches([text]) && isCandidate(text, for: pattern), "seed \(seed): \(part) in \(text)")
        }
    }

    @Test(arguments: UInt64(1)...10) func aRunMatchesOnlyWhereItStands(seed: UInt64) {
        var source = Source(generator: SeededGenerator(seed: seed))
        for _ in 0..<200 {
            let (text, query) = (source.run() + source.run(), Array(source.run().prefix(2)))
            let stands = text.indices.contains { text[$0...].starts(with: query) }
            #expect(SearchPattern(query.joined()).matches([text.joined()]) == stands, "seed \(seed): \(query) \(text)")
        }
    }

    @Test(arguments: UInt64(1)...10) func caseAndNormalFormMakeNoDifference(seed: UInt64) {
        var source = Source(generator: SeededGenerator(seed: seed))
        for _ in 0..<100 {
            let text = source.text()
            let forms = [
                text.uppercased(), text.lowercased(), text.decomposedStringWithCanonicalMapping,
                text.precomposedStringWithCompatibilityMapping,
            ]
            for form in forms { #expect(folded(form) == folded(text), "seed \(seed): \(form)") }
        }
    }

    @Test(arguments: UInt64(1)...10) func anyTextFindsItselfAndGivesTokensThatTheIndexTakesWhole(seed: UInt64) {
        var source = Source(generator: SeededGenerator(seed: seed))
        for _ in 0..<200 {
            let text = source.noise()
            let pattern = SearchPattern(text)
            let note: Comment = "seed \(seed): \(text.unicodeScalars.map(\.value))"
            #expect(pattern.matches([text]) && isCandidate(text, for: pattern), note)
            let bytes = SearchWords.tokens(of: SearchWords.of(text)).flatMap(\.utf8)
            #expect(bytes.allSatisfy { $0 >= 0x80 || (0x30...0x39).contains($0) || (0x61...0x7a).contains($0) }, note)
            let excerpt = pattern.excerpt(of: text)
            #expect((excerpt == nil) == text.isEmpty && ((excerpt ?? []).count > 1) == !pattern.terms.isEmpty, note)
            #expect(text.hasSuffix(String((excerpt ?? []).joined().trimmingPrefix("…"))) || text.hasPrefix("…"), note)
        }
    }

    @Test(arguments: [
        ("مدرسة", "المدرسة والمدرسة بالمدرسة للمدرسة فبالمدرسة ومدرسة لمدرسة كمدرسة الْمَدْرَسَةُ مدرستي ولمدرستنا"),
        ("المدرسة", "مدرسة وللمدرسة بالمدرسة بمدرسة"), ("كتاب", "الكتاب وكتابه بكتابك"), ("يكتب", "سيكتب وسيكتبون"),
        ("حب", "الحب وحب"), ("الحب", "للحب والحب"), ("ألمانيا", "لألمانيا بألمانيا"),
        ("בית", "הבית בבית לבית מהבית ובבית שבבית וכשמהבית בַּבַּיִת"), ("הבית", "בית לבית והבית"), ("ים", "הים בים"),
    ])
    func aWordIsFoundWithItsClitics(query: String, words: String) {
        let pattern: SearchPattern = SearchPattern(query)
        for word in words.split(separator: " ") {
            let text: String = "x \(word) y"
            #expect(pattern.matches([text]) && isCandidate(text, for: pattern), "\(word)")
        }
    }

    @Test(arguments: [
        ("درسة", "المدرسة"), ("حر", "بحرين"), ("ب", "الباب"), ("الله", "كله"), ("الآن", "كان"), ("لام", "سلام"),
        ("הורים", "מורים"), ("ים", "בימים"), ("ית", "הזית"),
    ])
    func otherLettersAreNotTakenForClitics(query: String, word: String) {
        #expect(!SearchPattern(query).matches([word]))
    }

    @Test func anExcerptOfMarkdownHasNoSigns() {
        let content: ByteBuffer = ByteBuffer(string: ##""# An **apple**\n\n[Shop](https://pears.example)""##)
        let message: Message = Message(
            id: MessageID(.zero), conversation: ConversationID(.zero), seq: 1, sender: UserID(.zero),
            originDevice: DeviceID(validated: "d"), type: "markdown", content: content, sentAt: 0)
        #expect(SearchPattern("apple").excerpt(of: message) == ["An ", "apple", "\nShop"])
        #expect(SearchPattern("pears").excerpt(of: message) == ["An apple\nShop (https://", "pears", ".example)"])
    }

    @Test func anExcerptMarksWhatMatches() {
        func excerpt(_ query: String, _ text: String) -> [String]? { SearchPattern(query).excerpt(of: text) }
        #expect(excerpt("appl", "An Apple, please") == ["An ", "Appl", "e, please"])
        #expect(excerpt("lodz creme", "Łódź cre\u{300}me") == ["", "Łódź", " ", "cre\u{300}me"])
        #expect(excerpt("ファイル", "このファイルをください") == ["この", "ファイル", "をください"])
        #expect(excerpt("كتاب", "هذا وكِتابه") == ["هذا ", "وكِتاب", "ه"])
        #expect(excerpt("👍", "ok👍🏽!") == ["ok", "👍🏽", "!"] && excerpt("pear", "apple") == nil)
        let filler = String(repeating: "ab ", count: 100)
        #expect(
            excerpt("needle", filler + "needle " + filler)
                == ["…" + filler.suffix(24), "needle", " " + filler.prefix(129) + "…"])
    }
}
