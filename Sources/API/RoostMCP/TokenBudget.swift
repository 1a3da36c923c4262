internal import NIOCore
internal import RoostProtocol

/// Keeps the result of an MCP tool within the 25,000 language model tokens that clients accept. A result is sent twice,
/// as text and as `structuredContent`, so each copy gets less than half of that.
///
/// The client's tokenizer is unknown, so the estimate is high: each byte counts as a token, except that a lowercase
/// ASCII letter inside a word counts as half.
enum TokenBudget {
    /// The most tokens for a result's rows or text. The rest of the limit is left for the fields around them.
    static let page: Int = 10_500
    /// The most tokens for one message. It is half a page, so that a thread's root and one reply always fit together.
    static let message: Int = page / 2
    static let name: Int = 300
    /// The most letters in a row that count as a word. A longer run is probably random, and takes more tokens.
    private static let longestWord: Int = 12

    static func cost(of json: JSONText) -> Int {
        measure(json.bytes.readableBytesView, isEscaped: true, upTo: .max).tokens
    }

    /// Returns the first rows that fit the budget. The first row is kept even if it is too large, so that paging makes
    /// progress.
    static func fitting(_ rows: [JSONText], in budget: Int = page) -> [JSONText] {
        var left = budget
        let count = rows.prefix { row in
            left -= cost(of: row) + 1
            return left >= 0
        }.count
        return Array(rows.prefix(max(count, 1)))
    }

    /// Returns the longest prefix of a UTF-8 text that fits the budget as a JSON string, and does not end inside a
    /// Unicode scalar.
    static func prefix(of bytes: ArraySlice<UInt8>, in budget: Int) -> ArraySlice<UInt8> {
        var end = bytes.startIndex + measure(bytes, isEscaped: false, upTo: budget).bytes
        let earliest = max(bytes.startIndex, end - 3)
        while end > earliest, end < bytes.endIndex, UTF8.isContinuation(bytes[end]) { end -= 1 }
        return bytes[..<end]
    }

    /// Returns the text if it fits the budget, or else its beginning followed by an ellipsis.
    static func shortened(_ text: String, to budget: Int) -> String {
        let kept = prefix(of: ArraySlice(text.utf8), in: budget)
        return kept.count == text.utf8.count ? text : String(decoding: kept, as: UTF8.self) + "…"
    }

    private static func measure(_ bytes: some Sequence<UInt8>, isEscaped: Bool, upTo budget: Int) -> (
        bytes: Int, tokens: Int
    ) {
        var count = 0
        var halves = 0
        var letters = 0
        for byte in bytes {
            let isLetter = byte >= UInt8(ascii: "a") && byte <= UInt8(ascii: "z")
            halves += isLetter && letters > 0 && letters < longestWord ? 1 : isEscaped ? 2 : 2 * escapedLength(of: byte)
            if halves / 2 > budget { break }
            count += 1
            letters = isLetter ? letters + 1 : 0
        }
        return (count, halves / 2)
    }

    private static func escapedLength(of byte: UInt8) -> Int {
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "\n"), UInt8(ascii: "\r"), UInt8(ascii: "\t"): 2
        default: byte < 0x20 ? 6 : 1
        }
    }
}

extension JSONText {
    /// Writes the field `left_out`, which tells the model what is missing and how to get it. Writes nothing if all
    /// notes are nil.
    mutating func leftOut(_ notes: String?...) {
        let given = notes.compactMap { $0 }
        if !given.isEmpty { field("left_out", given.joined(separator: " ")) }
    }
}

/// Returns the note that tells the model how to get the next page, or nil if `value` is nil because there is no next
/// page.
func continuation(_ name: String, _ value: (some CustomStringConvertible)?) -> String? {
    value.map { "There may be more: repeat this call with \(name)=\($0)" }
}
