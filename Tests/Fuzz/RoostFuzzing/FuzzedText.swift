import Foundation
import RoostModel

/// A long text for the parsers of Markdown, mrkdwn, HTML and links. The input is a beginning, a repeated piece and an
/// end, with a zero byte between them. Repetition is what makes a parser that is not linear slow.
struct FuzzedText {
    private let parts: [[UInt8]]

    init(_ input: some Collection<UInt8>) {
        let given = input.split(separator: 0, maxSplits: 2, omittingEmptySubsequences: false).map { Array($0) }
        parts = given + Array(repeating: [], count: 3 - given.count)
    }

    var flaw: String? { parse(text(of: 2_000)) }

    /// Only the fuzzer asks this, because tests must not depend on time. A text that is eight times as long takes 8 times
    /// as long in a linear parser, and 64 times in a quadratic one.
    var slowness: String? {
        func isSlow() -> Bool {
            let long = seconds(for: 32_000)
            return long > 0.02 && long > 24 * seconds(for: 4_000)
        }
        // A single measurement may have been disturbed.
        return (0..<3).allSatisfy { _ in isSlow() } ? "the time grows faster than the text" : nil
    }

    private func text(of length: Int) -> [UInt8] {
        parts[0] + repeatElement(parts[1], count: length / max(1, parts[1].count)).joined() + parts[2]
    }

    private func parse(_ bytes: [UInt8]) -> String? {
        let text = String(decoding: bytes, as: UTF8.self)
        for keepsAddresses in [false, true] {
            let words = MarkdownWords.of(text, keepingAddresses: keepsAddresses)
            if words.utf8.count > 4 * text.utf8.count { return "the words are much longer than the text" }
        }
        _ = WebLink("https://example.org/a")?.appears(in: text)
        return FuzzedPreview.flaw(in: bytes) ?? FuzzedProgram.flaw(inText: text)
    }

    private func seconds(for length: Int) -> Double {
        let (bytes, start) = (text(of: length), clock())
        _ = parse(bytes)
        return Double(clock() - start) / 1e6
    }
}
