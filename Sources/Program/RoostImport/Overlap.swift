internal import NIOCore
package import RoostModel

/// Finds the messages of an export's chat in a conversation that was imported before. Below, an *entry* is a message of
/// the export, and a *stored message* is a message of that conversation.
///
/// Only Slack gives a message the same id in every export. Two iPhones may date a WhatsApp message a second apart, and
/// Telegram numbers a message differently for each account. Such messages are recognised by their sender, time and
/// text.
///
/// The import compares before it writes, because the cluster would recognise a repeated id only after writing it to the
/// log. If the export lacks a stored message, but has another with the same sender and time, the two are mistaken for
/// one. A stored message never moves into a thread or becomes a poll, because storage records a reply's thread only
/// when the reply is sent.
///
/// A conversation takes no message that is older than its last event, so an import makes no event that is later than
/// its export. An edit after the export's last message is dated at its chat's last message. An older export that is
/// imported later can therefore replace that edit's text.
package struct Overlap {
    /// Whether the export's chat is the stored conversation. It is needed when the chat's id does not settle that.
    package enum Verdict: Comparable { case other, doubtful, same }

    /// The stored message that corresponds to an entry, and what the entry can add to it.
    struct Match {
        var id: MessageID
        var seq: UInt64
        var sender: UserID
        var thread: ThreadReply?
        var lacksEdit: Bool
        var lacksPin: Bool
        var lacksReactions: Bool
        /// Whether the stored message is an open poll without votes, while the export has the poll's final result.
        var lacksResult: Bool

        var isComplete: Bool { !lacksEdit && !lacksPin && !lacksReactions && !lacksResult }
    }

    /// When this many stored messages are waiting in `undecided`, `finish` runs early to compare them.
    private static let maxUndecided: Int = 50_000
    /// The most messages of about the same time that one stored message is compared with.
    private static let maxNeighbours: Int = 1_000
    private static let second: Int64 = 1_000_000

    /// The account of each person in `History.people`, at the same index. Set this property before adding messages.
    package var accounts: [UserID?] = []
    /// The number of stored messages that have been matched with an entry.
    package private(set) var known: Int = 0
    /// The highest seq among the matched messages.
    package private(set) var lastSeq: UInt64 = 0
    /// Counts the attachments, changed texts and reactions that the export has for matched messages, but that an import
    /// cannot add to them any more.
    package private(set) var late: (attachments: Int, texts: Int, reactions: Int) = (0, 0, 0)
    /// The accounts under which the export's senders are stored, by the sender's index in `History.people`.
    package private(set) var senders: [Int: UserID] = [:]
    /// The match of each entry of the chat, or nil if the entry has none.
    private(set) var matches: [Match?]
    /// The indexes of the entries whose id belongs to a stored message that may be a different message.
    private(set) var contested: Set<Int> = []
    /// Whether any message is stored under the id that this export gives it.
    private(set) var sharesIDs: Bool = false
    private let history: History
    private let chat: Chat
    private let indexes: [MessageID?: Int32]
    private var undecided: [Message] = []
    private var lastMatched: Int = 0
    /// The number of matched messages whose texts are identical, their senders, and up to ten different texts of
    /// theirs.
    private var equal: (count: Int, senders: Set<Int32>, texts: Set<[UInt8]>) = (0, [], [])
    /// `shared` counts the stored messages whose id is also in the export. `shifted` counts those among them whose time
    /// differs by whole quarters of an hour, as it does in another time zone.
    private var ids: (shared: Int, shifted: Int) = (0, 0)
    /// The number of stored messages that have no match, although the export covers their time.
    private var missing: Int = 0
    /// The number of `missing` messages whose text and time the export has under another sender's name.
    private var renamed: Int = 0
    /// The number of stored messages passed to `add`, and whether they began with the conversation's first message.
    private var added: (count: Int, fromStart: Bool) = (0, false)

    /// Indexes the chat's entries. To compare the chat with several conversations, copy the new value for each.
    package init(of chat: Chat, in history: History) throws {
        var indexes = [MessageID?: Int32](minimumCapacity: chat.count)
        for (index, entry) in chat.entries.enumerated() { indexes[try history.id(of: entry)] = Int32(index) }
        self.history = history
        self.chat = chat
        self.indexes = indexes
        matches = Array(repeating: nil, count: chat.count)
    }

    /// Compares one stored message with the export. Pass the messages in their order, and call `finish` after the last.
    package mutating func add(_ stored: Message) throws {
        added = (added.count + 1, added.count == 0 ? stored.seq == 1 : added.fromStart)
        if let index = indexes[stored.id].map(Int.init) {
            ids.shared += 1
            if try isCertain(stored, at: index) { return try match(stored, index) }
            contested.insert(index)
        }
        guard history.product != .slack else { return }
        if let index = try neighbour(of: stored, within: history.product.jitter, needsText: true) {
            return try match(stored, index)
        }
        undecided.append(stored)
        if undecided.count >= Self.maxUndecided { try finish() }
    }

    /// Compares the undecided messages by ever looser rules, so that a poor match never takes an entry from a better
    /// one.
    package mutating func finish() throws {
        let jitter = history.product.jitter
        let precision = history.product.precision
        try settle { try $0.neighbour(of: $1, within: precision, needsText: true) }
        try settle { try $0.namesake(of: $1) }
        if !undecided.isEmpty {
            var others: [MessageID?: Int] = [:]
            for index in matches.indices where matches[index] == nil {
                others[try history.otherID(of: chat.entries[index])] = index
            }
            try settle { others[$1.id] }
        }
        try settle { try $0.neighbour(of: $1, within: jitter, needsText: false) }
        // After the last matched entry, a different text within the same minute is more likely a new message than an
        // edit.
        try settle { overlap, stored in
            try overlap.neighbour(of: stored, within: precision, needsText: false).flatMap {
                $0 < overlap.lastMatched ? $0 : nil
            }
        }
        let recognised = Set(senders.values)
        for stored in undecided where chat.times?.contains(Self.wholeSeconds(stored.sentAt)) == true {
            missing += 1
            guard
                let index = try neighbours(of: stored, within: precision).first(where: { try hasText(of: stored, $0) })
            else { continue }
            renamed += 1
            let person = Int(chat.entries[index].sender)
            if senders[person] == nil, !recognised.contains(stored.sender) { senders[person] = stored.sender }
        }
        undecided = []
    }

    // MARK: Rules

    /// Returns whether a stored message is certainly the entry at `index`, which has the same id, whatever other
    /// entries the export has.
    private mutating func isCertain(_ stored: Message, at index: Int) throws -> Bool {
        guard history.product != .slack else { return matches[index] == nil }
        let shift = Self.wholeSeconds(stored.sentAt) - chat.entries[index].time
        // WhatsApp's ids are derived from the local time and the sender, so an equal id is enough. An equal id from
        // Telegram may belong to a different message.
        let isWhatsApp = history.product == .whatsapp
        if shift != 0, shift % (900 * Self.second) == 0, try isWhatsApp || hasText(of: stored, index) {
            ids.shifted += 1
            return isWhatsApp && matches[index] == nil
        }
        return try matches[index] == nil && (isWhatsApp || shift == 0) && hasText(of: stored, index)
    }

    /// Returns the index of the entry that has the stored message's id, if it is the same message with another text, or
    /// the same message that was stored with a later time.
    private func namesake(of stored: Message) throws -> Int? {
        guard let index = indexes[stored.id].map(Int.init) else { return nil }
        guard history.product == .telegram else { return index }
        let entry = chat.entries[index]
        guard account(of: entry) == stored.sender, entry.time <= stored.sentAt else { return nil }
        return try entry.time == Self.wholeSeconds(stored.sentAt) || hasText(of: stored, index) ? index : nil
    }

    /// Returns the index of the first unmatched entry that has the stored message's sender, and a time that differs by
    /// at most `distance` microseconds.
    private func neighbour(of stored: Message, within distance: Int64, needsText: Bool) throws -> Int? {
        try neighbours(of: stored, within: distance).first {
            try account(of: chat.entries[$0]) == stored.sender && (!needsText || hasText(of: stored, $0))
        }
    }

    private func neighbours(of stored: Message, within distance: Int64) -> [Int] {
        let time = Self.wholeSeconds(stored.sentAt)
        let near = chat.firstIndex(from: time - distance)..<chat.firstIndex(from: time + distance + 1)
        return near.prefix(Self.maxNeighbours).filter { matches[$0] == nil }
    }

    private func hasText(of stored: Message, _ index: Int) throws -> Bool {
        try history.spooled(chat.entries[index])[1].elementsEqual(stored.content.readableBytesView)
    }

    private func account(of entry: Chat.Entry) -> UserID? {
        accounts.indices.contains(Int(entry.sender)) ? accounts[Int(entry.sender)] : nil
    }

    private static func wholeSeconds(_ time: Int64) -> Int64 { time / second * second }

    // MARK: Matches

    private mutating func settle(by rule: (Self, Message) throws -> Int?) throws {
        for stored in exchange(&undecided, with: []) {
            if let index = try rule(self, stored), matches[index] == nil {
                try match(stored, index)
            } else {
                undecided.append(stored)
            }
        }
    }

    private mutating func match(_ stored: Message, _ index: Int) throws {
        let entry = chat.entries[index]
        let state = stored.state ?? MessageState()
        let lines = try history.spooled(entry)
        let isEqual = lines[1].elementsEqual(stored.content.readableBytesView)
        let reactions = state.reactions.reduce(0) { $0 + Int($1.count) }
        // An import may have stored an edit with an earlier time than the export gives, so the texts are compared too.
        // WhatsApp does not say when a message was edited, so its export cannot tell which text is the newer one.
        let lacksEdit =
            history.product != .whatsapp && entry.edited > state.editedAt ?? 0 && (!isEqual || state.editedAt == nil)
        matches[index] = Match(
            id: stored.id, seq: stored.seq, sender: stored.sender, thread: stored.details?.thread,
            lacksEdit: lacksEdit && !state.isDeleted,
            lacksPin: chat.pinned.contains(entry.number) && !state.isPinned && !state.isDeleted,
            lacksReactions: entry.reactions > 0 && reactions == 0 && !state.isDeleted,
            lacksResult: entry.isClosedPoll && stored.details?.poll.map { !$0.isClosed && $0.totals.isEmpty } == true)
        known += 1
        lastSeq = max(lastSeq, stored.seq)
        lastMatched = max(lastMatched, index)
        senders[Int(entry.sender)] = stored.sender
        if indexes[stored.id] == Int32(index) { sharesIDs = true }
        if reactions > 0 { late.reactions += max(0, Int(entry.reactions) - reactions) }
        if !lacksEdit, !state.isDeleted {
            late.attachments += max(0, lines.count - 4 - stored.attachments.count)
            late.texts += isEqual ? 0 : 1
        }
        guard isEqual else { return }
        equal.count += 1
        equal.senders.insert(entry.sender)
        if equal.texts.count < 10 { equal.texts.insert(Array(lines[1])) }
    }

    // MARK: Conclusions

    /// Whether the earlier import used another time zone.
    package var isShifted: Bool { 2 * ids.shifted > ids.shared }

    /// Whether the export has nothing to add to the stored messages.
    package var isComplete: Bool { matches.allSatisfy { $0?.isComplete == true } }

    /// Counts the entries without a stored message from `start` through `end`, in microseconds since 1970.
    package func newMessages(from start: Int64, through end: Int64 = .max) -> Int {
        (chat.firstIndex(from: start)..<chat.count).count { matches[$0] == nil && chat.entries[$0].time <= end }
    }

    /// Returns, for each position between the chat's entries, the seqs of the matched messages on both sides of it, or
    /// nil if none follows it. The positions must be in ascending order.
    package func neighbours(of positions: [Int]) -> [(before: UInt64, after: UInt64)?] {
        var next = 0
        var before: UInt64?
        return positions.map { position in
            while next < matches.count, next < position || matches[next] == nil {
                before = matches[next]?.seq ?? before
                next += 1
            }
            guard next < matches.count, let after = matches[next]?.seq else { return nil }
            return (min(before ?? .max, after - 1), after)
        }
    }

    /// Judges whether the export's chat is the stored conversation. A few equal messages do not prove that: one person
    /// may send the same text to two chats at once, and two people may greet each other in both.
    /// - Parameters:
    ///   - name: the name of the stored conversation.
    ///   - members: the number of members of the stored conversation.
    package func verdict(name: String, members: Int) -> Verdict {
        let isConversation = equal.texts.count >= (equal.senders.count >= 2 ? 3 : 10)
        guard isShifted || known >= 3 * missing else {
            let alike = equal.count + renamed
            return isConversation || alike >= 5 && 2 * alike >= known + missing ? .doubtful : .other
        }
        let hasAll = added.fromStart && known == added.count
        guard equal.senders.count >= 2 || equal.count >= 5 else {
            return hasAll && equal.count == known ? .doubtful : .other
        }
        let hasSamePeople = equal.senders.count == members && members == chat.members.count
        return isConversation || hasSamePeople || name == chat.name || hasAll || known == chat.count
            ? .same : .doubtful
    }
}

extension History.Product {
    /// The most microseconds by which a message's time differs between two exports from the same kind of phone.
    fileprivate var jitter: Int64 { self == .whatsapp ? 2_000_000 : 0 }

    /// The most microseconds by which a message's time differs between any two exports. WhatsApp on Android leaves out
    /// the seconds.
    package var precision: Int64 { self == .whatsapp ? 59_000_000 : 0 }
}

extension Chat {
    fileprivate func firstIndex(from time: Int64) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].time < time { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
