package import RoostModel

/// A message as a converter has read it from another product's export. People are given as indexes into
/// `History.people`.
struct Draft {
    struct Attached {
        var path: String
        var size: Int
        var type: String?
        var width: Int64?
        var height: Int64?
        var seconds: Int64?
    }

    /// The most bytes of text in one message, counted with JSON's escapes. This is below the default of the cluster's
    /// limit `max_content`.
    private static let maxTextBytes = 60_000

    /// The text from which the message's id is derived. It must be the same in every export of the chat.
    var key: String
    /// The number by which replies in the export refer to the message. Two drafts with the same number are one message.
    var number: Int64?
    var sender: Int
    /// When the message was sent, in microseconds since 1970.
    var time: Int64
    var text = ""
    var edited: Int64?
    var replyTo: Int64?
    /// Whether the channel shows this reply too, outside its thread. It is set only for a reply in Slack, whose
    /// `replyTo` is the root of its thread.
    var isAlsoInMain: Bool?
    var poll: TelegramPoll?
    var mentions: [Int] = []
    var mentionsAll = false
    var attachments: [Attached] = []
    var reactions: [(person: Int, emoji: String)] = []
    var isForwarded = false

    static func key(ofPiece index: Int, of key: String) -> String { "\(key) piece \(index)" }

    /// This draft, followed by further drafts for the text and the attachments that do not fit into one message.
    var pieces: [Draft] {
        guard text.utf8.count > Self.maxTextBytes / 6 || attachments.count > Attachment.maxPerMessage else {
            return [self]
        }
        var texts = [""]
        var room = Self.maxTextBytes
        for scalar in text.unicodeScalars {
            let cost =
                scalar < " " && scalar != "\n" ? 6 : "\n\"\\".unicodeScalars.contains(scalar) ? 2 : UTF8.width(scalar)
            if cost > room {
                texts += [""]
                room = Self.maxTextBytes
            }
            texts[texts.count - 1].unicodeScalars.append(scalar)
            room -= cost
        }
        let most = Attachment.maxPerMessage
        return (0..<max(texts.count, (attachments.count + most - 1) / most)).map { index in
            var piece = index == 0 ? self : Draft(key: Self.key(ofPiece: index, of: key), sender: sender, time: time)
            if isAlsoInMain != nil {
                piece.replyTo = replyTo
                piece.isAlsoInMain = isAlsoInMain
            }
            piece.text = index < texts.count ? texts[index] : ""
            piece.attachments = Array(attachments.dropFirst(index * most).prefix(most))
            return piece
        }
    }
}

/// One conversation of another product's export.
package struct Chat {
    /// The part of a message that stays in memory. The rest is in a `Spool`, at `offset`.
    struct Entry {
        static let none = Int64.min

        var time: Int64
        var number: Int64
        /// The message that this one replies to. This is its number in the export at first, and its index in `entries`
        /// after `finish`.
        var replyTo: Int64
        /// When the message was edited, or 0 if it was not.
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
    /// For a Telegram chat between two people, the id that the chat gets when the other person's export is imported.
    package var mirrorID: ConversationID?
    /// The chat's own id if every export of the chat gives a message the same number, and otherwise nil.
    var stableID: ConversationID?
    package var name = ""
    package var kind = Kind.group
    /// Whether the chat is a direct one among several people. Its `name` is then only for the import's messages.
    var isUnnamed: Bool = false
    var description: String?
    var isClosed: Bool = false
    /// Whether this is the channel that everybody in a Slack workspace is in.
    package var isGeneral: Bool = false
    /// Whether the export says who the members are, rather than only who has written.
    package var listsMembers: Bool = false
    /// The members, as indexes into `History.people`. The first becomes the owner, unless another member has an
    /// existing account.
    var members: [Int] = []
    /// When the chat was created, in microseconds since 1970. This is used only if the chat has no messages.
    var created: Int64 = 0
    var pinned: Set<Int64> = []
    /// The numbers of the messages that stand for the titles of topics in a Telegram forum.
    var topics: Set<Int64> = []
    /// The numbers of the titles with which a topic begins. The other titles rename a topic.
    var forumTopics: Set<Int64> = []
    /// The numbers of the messages that the export shows as deleted.
    var deleted: Set<Int64> = []
    /// For each reply whose original (the message that it replies to) the export lacks: the original's number, by the
    /// reply's index.
    var missingOriginals: [Int: Int64] = [:]
    /// The originals that only the cluster has from an earlier import, by the indexes of their replies.
    var storedOriginals: [Int: References.Stored] = [:]
    var continuation: Continuation?
    var notices: [Notice] = []
    /// The departures and returns of the members, in their order.
    package internal(set) var moves: [Move] = []
    /// The members who may have left, each with the line of the notice that leaves it open.
    var doubts: [(person: History.Person, line: Int)] = []
    private(set) var entries: [Entry] = []
    /// The people who have sent a message, as indexes into `History.people`.
    private(set) var writers: Set<Int> = []

    package var count: Int { entries.count }
    /// The times of the first and the last message, in microseconds since 1970.
    package var times: ClosedRange<Int64>? { entries.first.map { $0.time...(entries.last ?? $0).time } }

    /// Whether this number means the same message in the conversation that the cluster already has. In a Telegram
    /// supergroup, the messages from its time as a small group have negative numbers, which differ between accounts.
    func isStable(_ number: Int64) -> Bool { id == stableID && number > 0 }

    mutating func append(_ draft: Draft, spooled: Range<Int>, reactions: Int) {
        entries.append(
            Entry(
                time: draft.time, number: draft.number ?? Entry.none, replyTo: draft.replyTo ?? Entry.none,
                edited: draft.edited ?? 0, offset: spooled.lowerBound, length: Int32(spooled.count),
                sender: Int32(draft.sender), reactions: Int32(reactions), isAlsoInMain: draft.isAlsoInMain == true,
                isPoll: draft.poll != nil, isClosedPoll: draft.poll?.isClosed == true))
    }

    /// Sorts the messages, drops repeated and deleted ones, and finds the message that each reply refers to. Returns
    /// the senders of the dropped messages.
    mutating func finish(history: History) -> [Int] {
        // Slack's number for a message is its time, which the further pieces of a long message have too.
        var dropped: [Int] = entries.filter { deleted.contains($0.time) }.map { Int($0.sender) }
        entries.removeAll { [deleted] in deleted.contains($0.time) }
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
        writers = Set(entries.lazy.map { Int($0.sender) })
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

/// Holds bytes that are written once and read later. Beyond a megabyte they go to a temporary file.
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
