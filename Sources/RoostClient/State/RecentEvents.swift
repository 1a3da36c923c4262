internal import RoostModel

/// Remembers the last changes and messages, because an answer that was read before them may arrive after them. The
/// messages matter because a session that catches up brings them as they are by then, and leaves out their changes.
///
/// Each is noted with the state's `heard`. `asked` is what that was when a call was made.
struct RecentEvents: Sendable {
    private static let maxChanges: Int = 256
    private static let maxMessages: Int = 1_024

    /// What `heard` was when the session began.
    var sessionStart: Int = 0
    private var changes: [(heard: Int, change: ChangeRecord)] = []
    /// They are kept with their changes applied.
    private var messages: [MessagePlace: (heard: Int, message: MessageRecord)] = [:]

    mutating func add(_ message: MessageRecord, heard: Int) {
        messages[MessagePlace(message.conversation, message.seq)] = (heard, message)
        // Dropping many at once keeps the cost of each message low.
        guard messages.count >= 2 * Self.maxMessages else { return }
        let oldestKept: Int = messages.values.map(\.heard).sorted(by: >)[Self.maxMessages - 1]
        messages = messages.filter { $0.value.heard >= oldestKept }
    }

    mutating func add(_ change: ChangeRecord, heard: Int, me: UserID) {
        guard let target = change.target else { return }
        if change.kind == "unreply" {
            changes.removeAll { $0.change.reply == change.reply && $0.change.conversation == change.conversation }
        }
        changes = (changes + [(heard, change)]).suffix(Self.maxChanges)
        let place: MessagePlace = MessagePlace(change.conversation, target)
        if let held = messages[place]?.message { messages[place]?.message = held.after(change, me: me) }
    }

    mutating func forgetEdits(of seqs: ClosedRange<UInt64>, in id: ConversationID) {
        changes.removeAll {
            $0.change.kind == "edit" && $0.change.conversation == id && seqs.contains($0.change.target ?? 0)
        }
    }

    /// A former member is told of no changes, so the node knows better what became of replies, reactions, votes and pins.
    mutating func forgetPast(of id: ConversationID) {
        changes.removeAll { $0.change.conversation == id && !$0.change.replacesContent }
    }

    mutating func forgetMessages(_ seqs: ClosedRange<UInt64>, in id: ConversationID) {
        messages = messages.filter { $0.key.conversation != id || !seqs.contains($0.key.seq) }
    }

    /// The replies that have expired since the last `expire`, without their content.
    func expiredReplies(at now: Double) -> [MessageRecord] {
        messages.values.map(\.message).filter { $0.thread != nil && !$0.isDeleted && $0.hasExpired(at: now) }
            .map { $0.erased(at: now) }
    }

    mutating func expire(at now: Double) {
        for (place, entry) in messages where !entry.message.isDeleted && entry.message.hasExpired(at: now) {
            messages[place]?.message = entry.message.erased(at: now)
        }
    }

    /// Gives a message as it is by now. Reactions, votes and pins from before both the call and the session are left
    /// out, because the message may have later ones and does not say so. Its `replies` lack those deleted before the call.
    func apply(to told: MessageRecord, asked: Int, me: UserID) -> MessageRecord {
        let place: MessagePlace = MessagePlace(told.conversation, told.seq)
        let changed: MessageRecord = changes(of: place)
            .filter { $0.heard > min(asked, sessionStart) || $0.change.replacesContent }
            .filter { $0.heard > asked || $0.change.kind != "unreply" }
            .reduce(told) { $0.after($1.change, me: me) }
        guard let entry = messages[place], entry.heard > asked else { return changed }
        return entry.message.corrected(by: changed)
    }

    /// Whether a streamed message was edited or deleted.
    func hasEnded(_ place: MessagePlace) -> Bool { changes(of: place).contains(where: \.change.replacesContent) }

    /// Whether the counts of an answer may be from before one of their messages was deleted or edited.
    func doubtsCounts(of told: ConversationRecord, asked: Int) -> Bool {
        messages.values.contains { heard, message in
            heard > asked && message.conversation == told.id && told.mayCount(message.seq) && message.isAltered
                && message.isInMain
        }
    }

    private func changes(of place: MessagePlace) -> [(heard: Int, change: ChangeRecord)] {
        changes.filter { $0.change.target == place.seq && $0.change.conversation == place.conversation }
    }
}

extension ChangeRecord {
    fileprivate var replacesContent: Bool { kind == "edit" || kind == "delete" }
}
