import Foundation
import RoostModel
import Testing

@Suite struct MarkdownWordsTests {
    private struct Vector: Decodable {
        let name: String
        let text: String
        let words: String
    }

    @Test func theWordsAreThoseOfTheWebChat() throws {
        let file: URL = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../Clients/vectors/markdown.json")
        let vectors: [Vector] = try JSONDecoder().decode([Vector].self, from: Data(contentsOf: file.standardized))
        #expect(!vectors.isEmpty)
        for vector in vectors { #expect(MarkdownWords.of(vector.text) == vector.words, "\(vector.name)") }
    }

    @Test func addressesCanBeKept() {
        let text: String = "**[a](https://a.example)** [b][1]\n\n[1]: https://b.example"
        #expect(MarkdownWords.of(text, keepingAddresses: true) == "a (https://a.example) b [1]\n[1]: https://b.example")
    }

    /// Any of these would take minutes if each sign were compared with all others.
    @Test(.timeLimit(.minutes(1)), arguments: ["*a __b ", "![[]()", "][", "a](b(", "<a:", "> - ", "&#1", "` `` ``` "])
    func aHostileTextIsReadToItsEnd(piece: String) {
        let text: String = String(repeating: piece, count: 60_000 / piece.count) + "\nend"
        #expect(MarkdownWords.of(text).hasSuffix("end"))
    }

    /// An escape hides one backtick of each pair, so no single one has a partner. A search from each would take hours.
    @Test(.timeLimit(.minutes(1))) func backticksWithoutAnEndAreSearchedOnce() {
        let text = "word " + String(repeating: #"\``"#, count: 1_000_000)
        #expect(MarkdownWords.of(text) == "word " + String(repeating: "``", count: 1_000_000))
    }

    @Test func noMixtureOfSignsMakesItFail() {
        let signs: [Unicode.Scalar] = Array("*_~`[]()!<>&#;\\|-:1. \n\ra語".unicodeScalars)
        for number in 0..<5_000 {
            var state: UInt64 = UInt64(number)
            let scalars: [Unicode.Scalar] = (0..<12).map { _ in
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                return signs[Int(state >> 33) % signs.count]
            }
            let text: String = String(String.UnicodeScalarView(scalars))
            let words: String = MarkdownWords.of(text, keepingAddresses: true)
            #expect(words.unicodeScalars.count { $0 == "語" } <= scalars.count { $0 == "語" }, "\(text)")
        }
    }
}
