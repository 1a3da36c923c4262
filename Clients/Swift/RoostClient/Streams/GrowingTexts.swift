internal import RoostModel

/// Identifies a message by its conversation and its seq.
struct MessagePlace: Hashable, Comparable, Sendable {
    var conversation: ConversationID
    var seq: UInt64

    init(_ conversation: ConversationID, _ seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    static func < (a: Self, b: Self) -> Bool { (a.conversation, a.seq) < (b.conversation, b.seq) }
}

/// The text so far of each streamed answer, which is a message that arrives in pieces. The text is kept whether or not
/// the message is loaded, and only in memory.
struct GrowingTexts: Sendable {
    static let maxTexts = 1_024
    static let maxBytes = 2 << 20

    private var texts: [MessagePlace: (bytes: [UInt8], touched: Int)] = [:]
    private var clock = 0

    subscript(place: MessagePlace) -> String? { texts[place].map { String(decoding: $0.bytes, as: UTF8.self) } }

    /// Adds a piece of text at a byte offset. After a reconnection the pieces begin at offset 0 again, so a piece
    /// counts only if it reaches beyond the known text.
    mutating func add(_ text: String, at offset: Int, to place: MessagePlace) {
        let known = texts[place]?.bytes ?? []
        guard (0...known.count).contains(offset), offset + text.utf8.count > known.count,
            offset + text.utf8.count <= Self.maxBytes
        else { return }
        clock += 1
        texts[place] = (Array(known[..<offset]) + Array(text.utf8), clock)
        if texts.count > Self.maxTexts, let oldest = texts.min(by: { $0.value.touched < $1.value.touched }) {
            texts[oldest.key] = nil
        }
    }

    mutating func remove(_ place: MessagePlace) { texts[place] = nil }

    mutating func remove(_ seqs: ClosedRange<UInt64>, in conversation: ConversationID) {
        texts = texts.filter { $0.key.conversation != conversation || !seqs.contains($0.key.seq) }
    }
}
