internal import RoostModel

/// A poll of a Telegram export, which counts the voters of each option but does not name them.
struct TelegramPoll {
    private let options: [String]
    private let counts: [UInt32]
    /// Whether a voter may choose several options. The export shows that only if the votes outnumber the voters.
    private let isMultiple: Bool
    /// Whether the poll was still open in Telegram.
    let wasOpen: Bool

    /// Returns nil if `poll` holds no poll, or if Roost does not allow its question or its options.
    init?(_ poll: JSON) {
        let choices = poll["answers"].items
        options = choices.map { Self.plain($0["text"]) }
        counts = choices.map { UInt32(clamping: $0["voters"].integer ?? 0) }
        let sum: Int64 = counts.reduce(0) { $0 + Int64($1) }
        isMultiple = sum > poll["total_voters"].integer ?? sum
        wasOpen = !poll["closed"].isTrue
        guard Poll.allows(options), !Self.plain(poll["question"]).allSatisfy(\.isWhitespace) else { return nil }
    }

    /// Whether the poll is imported as closed. A poll with any votes is closed, because a new vote would replace the
    /// imported counts, which have no voters behind them.
    var isClosed: Bool { !wasOpen || counts.contains { $0 > 0 } }

    /// The JSON for the `poll` field of the message's record, as `roost import` reads it.
    var json: String {
        let texts = options.map(JSON.quoted).joined(separator: ",")
        return #"{"options":[\#(texts)],"multiple":\#(isMultiple),"closed":\#(isClosed),"counts":\#(counts)}"#
    }

    private static func plain(_ value: JSON) -> String {
        value.text ?? value.items.map { $0["text"].text ?? $0.text ?? "" }.joined()
    }
}
