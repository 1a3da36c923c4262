import RoostModel
import Testing

@testable import RoostAPI

@Suite struct NameCleaningTests {
    @Test(arguments: [
        ("\u{202a}+49 170 1234\u{202c}", "+49 170 1234"), ("\u{feff} Ada\tLovelace\r\n", "Ada Lovelace"),
        ("one \n\n two", "one  two"), ("a\u{0}b\u{2028}c", "a b c"), ("\u{2068}דוד\u{2069}\u{200b}", "דוד"),
        ("می\u{200c}خواهم ❤\u{fe0f}", "می\u{200c}خواهم ❤\u{fe0f}"),
        (String(repeating: "я", count: 300), String(repeating: "я", count: 256)),
        (String(repeating: "👨‍👩‍👧", count: 60), String(repeating: "👨‍👩‍👧", count: 56)),
    ])
    func aPastedNameIsCleaned(given: String, expected: String) { #expect(DisplayName.cleaned(given) == expected) }

    @Test(arguments: [
        ("\u{200f}\u{200f}מסמך.docx", "מסמך.docx"), ("photo\u{202e}gpj.exe", "photogpj.exe"), (".env", ".env"),
        ("report.pdf\n", "report.pdf"),
        (String(repeating: "я", count: 126) + ".pdf", String(repeating: "я", count: 125) + ".pdf"),
        (String(repeating: "語", count: 100) + ".tar.gz", String(repeating: "語", count: 82) + ".tar.gz"),
        ("v1." + String(repeating: "a", count: 300), "v1." + String(repeating: "a", count: 252)),
    ])
    func aFileKeepsItsExtension(given: String, expected: String) {
        #expect(DisplayName.cleaned(fileName: given) == expected)
    }

    @Test(arguments: ["", " \n", "\u{200f}\u{200e}", "\u{3164}", "\u{200d}"])
    func somethingMustBeVisible(given: String) {
        #expect(DisplayName.cleaned(given) == nil && DisplayName.cleaned(fileName: given) == nil)
    }

    @Test(arguments: UInt64(1)...10) func anyNameComesOutAllowedAndStaysSo(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let pieces = [
            "a", "Я", "語", "😀", "👨‍👩‍👧", "🇩", ".", " ", "\n", "\r\n", "\t", "\u{0}", "\u{85}", "\u{301}", "\u{200b}",
            "\u{200d}", "\u{200f}", "\u{202e}", "\u{2029}", "\u{feff}", "\u{ffff}", "\u{a0}",
        ]
        for _ in 0..<100 {
            let runs = (0..<Int.random(in: 0...12, using: &generator)).map { _ in
                let count = [1, 1, 2, 40, 600].randomElement(using: &generator) ?? 1
                return String(repeating: pieces.randomElement(using: &generator) ?? "", count: count)
            }
            let given = "x" + runs.joined()
            let note: Comment = "seed \(seed): \(given.debugDescription)"
            let name = try #require(DisplayName.cleaned(given), note)
            #expect(DisplayName.isAllowed(name) && DisplayName.cleaned(name) == name, note)
            let file = try #require(DisplayName.cleaned(fileName: given + ".docx"), note)
            #expect(DisplayName.isAllowed(file) && file.utf8.count <= Attachment.maxName, note)
            #expect(file.hasSuffix(".docx") && DisplayName.cleaned(fileName: file) == file, note)
        }
    }
}
