package import RoostModel

/// A message as a converter has found it. People are indexes into `History.people`.
struct Draft {
    struct Attached {
        var path: String
        var size: Int
        var type: String?
        var width: Int64?
        var height: Int64?
        var seconds: Int64?
    }

    /// Below the default of `max_content`, whatever JSON has to escape.
    private static let maxTextBytes = 60_000

    /// What its id follows from. It must be the same in every export of the chat.
    var key: String
    /// What replies call it. A number that comes twice is one message.
    var number: Int64?
    var sender: Int
    /// Microseconds since 1970.
    var time: Int64
    var text = ""
    var edited: Int64?
    var replyTo: Int64?
    /// Set for a reply in Slack, whose `replyTo` is the root of its thread. It says whether the channel shows it too.
    var isAlsoInMain: Bool?
    var poll: TelegramPoll?
    var mentions: [Int] = []
    var mentionsAll = false
    var attachments: [Attached] = []
    var reactions: [(person: Int, emoji: String)] = []
    var isForwarded = false

    /// Itself, and further messages for the text and the attachments that do not fit into one.
    var pieces: [Draft] {
        guard text.utf8.count > Self.maxTextBytes / 6 || attachments.count > Attachment.maxPerMessage else {
            return [self]
        }
        var texts = [""]
        var room = Self.maxTextBytes
        for scalar in text.unicodeScalars {
            let cost =
                scalar < " " && scalar != "\n" ? 6 : "\n\"\\".unicodeScalars.contains(scalar) ? 2 : UTF8.width(scalar)
            if cost > room { (texts, room) = (texts + [""], Self.maxTextBytes) }
            texts[texts.count - 1].unicodeScalars.append(scalar)
            room -= cost
        }
        let most = Attachment.maxPerMessage
        return (0..<max(texts.count, (attachments.count + most - 1) / most)).map { index in
            var piece = index == 0 ? self : Draft(key: "\(key) piece \(index)", sender: sender, time: time)
            if isAlsoInMain != nil { (piece.replyTo, piece.isAlsoInMain) = (replyTo, isAlsoInMain) }
            piece.text = index < texts.count ? texts[index] : ""
            piece.attachments = Array(attachments.dropFirst(index * most).prefix(most))
            return piece
        }
    }
}

package struct Chat {
    /// What stays in memory of a message.
    struct Entry {
        static let none = Int64.min

        var time: Int64
        var number: Int64
        /// A number, and after `finish` an index.
        var replyTo: Int64
        /// 0 if it was not.
        var edited: Int64
        var offset: Int
        var length: Int32
        var sender: Int32
        var reactions: Int32
        var isAlsoInMain: Bool
        var isPoll: Bool
        var isClosedPoll: Bool
    }

    package enum Kind { case group, open, channel, direct }

    package var id = ConversationID(.zero)
    /// The id that the other person's export gives to a chat of two on Telegram.
    package var mirrorID: ConversationID?
    /// Its own id, if every export of it gives a message the same number.
    var stableID: ConversationID?
    package var name = ""
    package var kind = Kind.group
    /// The export says who the members are, rather than only who has written.
    package var listsMembers: Bool = false
    /// The first becomes the owner, unless another has an existing account.
    var members: [Int] = []
    /// Microseconds since 1970. It counts only if there are no messages.
    var created: Int64 = 0
    var pinned: Set<Int64> = []
    /// The numbers of the messages that stand for the titles of topics.
    var topics: Set<Int64> = []
    /// The numbers of those titles with which a topic begins. The others rename one.
    var forumTopics: Set<Int64> = []
    /// The numbers of the messages that the export shows as deleted.
    var deleted: Set<Int64> = []
    /// The numbers of the originals that the export lacks, by the indexes of their replies.
    var missingOriginals: [Int: Int64] = [:]
    /// The originals that only the cluster has, by the indexes of their replies.
    var storedOriginals: [Int: References.Stored] = [:]
    var continuation: Continuation?
    private(set) var entries: [Entry] = []

    package var count: Int { entries.count }
    /// Microseconds since 1970.
    package var times: ClosedRange<Int64>? { entries.first.map { $0.time...(entries.last ?? $0).time } }

    /// Groups must not have a UUIDv5, so this is of version 8. It begins with a mark of the product.
    static func id(_ product: History.Product, _ key: String) -> ConversationID {
        let hash = UUID128.derived("\(product) chat \(key)")
        return ConversationID(UUID128(high: mark(product) << 40 | hash.high & 0xff_ffff_0fff | 0x8000, low: hash.low))
    }

    package static func isImported(_ id: ConversationID, from product: History.Product) -> Bool {
        id.uuid.high >> 40 == mark(product) && id.uuid.high >> 12 & 0xf == 8
    }

    private static func mark(_ product: History.Product) -> UInt64 { UUID128.derived(product.rawValue).high >> 40 }

    /// Whether this number means the same message in the stored conversation. In a Telegram supergroup, the messages
    /// from its time as a small group have negative numbers, which differ between accounts.
    func isStable(_ number: Int64) -> Bool { id == stableID && number > 0 }

    mutating func append(_ draft: Draft, spooled: Range<Int>, reactions: Int) {
        entries.append(
            Entry(
                time: draft.time, number: draft.number ?? Entry.none, replyTo: draft.replyTo ?? Entry.none,
                edited: draft.edited ?? 0, offset: spooled.lowerBound, length: Int32(spooled.count),
                sender: Int32(draft.sender), reactions: Int32(reactions), isAlsoInMain: draft.isAlsoInMain == true,
                isPoll: draft.poll != nil, isClosedPoll: draft.poll?.isClosed == true))
    }

    /// Sorts the messages, drops repeated ones and finds what replies answer. Returns the senders of those dropped.
    mutating func finish(history: History) -> [Int] {
        var dropped: [Int] = []
        var byNumber = numbered()
        var isRepeated = [Bool](repeating: false, count: entries.count)
        for (one, next) in zip(byNumber, byNumber.dropFirst()) where entries[one].number == entries[next].number {
            isRepeated[next] = true
            dropped.append(Int(entries[next].sender))
            history.note("repeated entries, imported once", at: "\(JSON.quoted(name)), \(entries[next].number)")
        }
        var position = 0
        entries.removeAll { _ in
            defer { position += 1 }
            return isRepeated[position]
        }
        if zip(entries, entries.dropFirst()).contains(where: { $0.time > $1.time }) {
            entries.sort { ($0.time, $0.offset) < ($1.time, $1.offset) }
        }
        byNumber = numbered()
        var known = Set(members)
        for index in entries.indices {
            if known.insert(Int(entries[index].sender)).inserted, kind != .direct, history.product != .slack {
                members.append(Int(entries[index].sender))
            }
            guard entries[index].replyTo != Entry.none else { continue }
            let original = find(entries[index].replyTo, in: byNumber).flatMap { $0 < index ? Int64($0) : nil }
            if original == nil { missingOriginals[index] = entries[index].replyTo }
            entries[index].replyTo = original ?? Entry.none
        }
        for number in pinned.sorted() where find(number, in: byNumber) == nil {
            history.note("pins whose message is missing", at: "\(JSON.quoted(name)), \(number)")
        }
        if members.isEmpty { members = known.sorted() }
        return dropped
    }

    private func numbered() -> [Int] {
        entries.indices.filter { entries[$0].number != Entry.none }
            .sorted { (entries[$0].number, $0) < (entries[$1].number, $1) }
    }

    private func find(_ number: Int64, in sorted: [Int]) -> Int? {
        var low = 0
        var high = sorted.count
        while low < high {
            let middle = (low + high) / 2
            if entries[sorted[middle]].number < number { low = middle + 1 } else { high = middle }
        }
        return low < sorted.count && entries[sorted[low]].number == number ? sorted[low] : nil
    }
}

/// Bytes that are written once and read later. Beyond a megabyte they go to a temporary file.
final class Spool {
    private var file: OpenFile?
    private var written = 0
    private var rest: [UInt8] = []

    func append(_ text: String) throws -> Range<Int> {
        if rest.count > 1 << 20 {
            file = try file ?? .temporary()
            try file?.append(rest)
            written += rest.count
            rest.removeAll(keepingCapacity: true)
        }
        rest += text.utf8
        return written + rest.count - text.utf8.count..<written + rest.count
    }

    func bytes(at offset: Int, count: Int) throws -> [UInt8] {
        guard let file, offset < written else { return Array(rest[(offset - written)...].prefix(count)) }
        return try file.bytes(at: offset, count: count)
    }
}
