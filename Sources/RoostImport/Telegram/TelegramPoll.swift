internal import RoostModel

/// A poll of a Telegram export, which counts the voters of each option but does not name them.
struct TelegramPoll {
    private let options: [String]
    private let counts: [UInt32]
    /// The export shows this only if somebody has chosen several options.
    private let isMultiple: Bool
    /// Whether it was still open in Telegram.
    let wasOpen: Bool

    /// Nil if there is none, or Roost does not allow its question or its options.
    init?(_ poll: JSON) {
        let answers: [JSON] = poll["answers"].items
        options = answers.map { Self.plain($0["text"]) }
        counts = answers.map { UInt32(clamping: $0["voters"].integer ?? 0) }
        let sum: Int64 = counts.reduce(0) { $0 + Int64($1) }
        isMultiple = sum > poll["total_voters"].integer ?? sum
        wasOpen = !poll["closed"].isTrue
        guard Poll.allows(options), !Self.plain(poll["question"]).allSatisfy(\.isWhitespace) else { return nil }
    }

    /// A new vote would replace counts that have no voters, so a poll with any votes is closed.
    var isClosed: Bool { !wasOpen || counts.contains { $0 > 0 } }

    /// The value of `poll` in the records.
    var json: String {
        let texts: String = options.map(JSON.quoted).joined(separator: ",")
        return #"{"options":[\#(texts)],"multiple":\#(isMultiple),"closed":\#(isClosed),"counts":\#(counts)}"#
    }

    private static func plain(_ value: JSON) -> String {
        value.text ?? value.items.map { $0["text"].text ?? $0.text ?? "" }.joined()
    }
}
