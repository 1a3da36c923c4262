internal import NIOCore
internal import RoostModel

/// Tracks which messages were edited, deleted or cleared, and when others expire. Messages may wait in the session
/// until the application consumes them, and must not reach it with their former content. Times are the cluster's, in
/// microseconds.
struct GoneMessages: Sendable {
    struct Edit {
        var time: Int64
        /// The seq of the edit, or 0 if the edit is known only from a copy of the edited message.
        var seq: UInt64
        var type: String
        var content: ByteBuffer
        /// The new mentions, or nil if the edit keeps those of the message.
        var mentions: [UserID]?
    }

    private struct Place: Hashable {
        var conversation: ConversationID
        var seq: UInt64
    }

    private struct Fate {
        /// The time from which the message counts as deleted.
        var end = Int64.max
        /// Whether the user has deleted the message for themselves, so that not even a placeholder remains.
        var isHidden = false
    }

    private var fates: [Place: Fate] = [:]
    private var cleared: [ConversationID: UInt64] = [:]
    /// The latest edit of each message.
    private var edits: [Place: Edit] = [:]

    var count: Int { fates.count + cleared.count + edits.count }

    mutating func learn(_ event: Message) {
        let editedAt: Int64? = event.details?.extensions[UnchangedText.self].map(\.editedAt) ?? event.sentAt
        if let time = event.change?.kind == .edit ? editedAt : event.state?.editedAt {
            let edit = Edit(
                time: time, seq: event.change == nil ? 0 : event.seq, type: event.type, content: event.content,
                mentions: event.change == nil ? event.details?.mentions ?? [] : event.details?.mentions)
            learn(edit, of: Self.place(of: event).seq, in: event.conversation)
        }
        if let change = event.change { return learn(change.kind, of: change.target, in: event.conversation) }
        guard let end = event.state?.isDeleted == true ? .min : event.expiresAt else { return }
        let place = Place(conversation: event.conversation, seq: event.seq)
        fates[place, default: Fate()].end = min(end, fates[place]?.end ?? .max)
    }

    mutating func learn(_ change: MessageChange.Kind, of seq: UInt64, in conversation: ConversationID) {
        let place = Place(conversation: conversation, seq: seq)
        if change == .delete { fates[place, default: Fate()].end = .min }
        if change == .hide { fates[place, default: Fate()].isHidden = true }
    }

    mutating func learn(_ edit: Edit, of seq: UInt64, in conversation: ConversationID) {
        let place = Place(conversation: conversation, seq: seq)
        let known = edits[place]
        if let known, (known.time, known.seq) > (edit.time, edit.seq) { return }
        edits[place] = edit
        edits[place]?.mentions = edit.mentions ?? known?.mentions
    }

    /// Forgets all edits, because their contents may be large. Call this when no message is waiting for the
    /// application.
    mutating func forgetEdits() { edits.removeAll() }

    mutating func clear(_ conversation: ConversationID, to seq: UInt64) {
        if seq > cleared[conversation] ?? 0 { cleared[conversation] = seq }
    }

    /// Forgets everything that does not concern the given messages and changes.
    mutating func keep(for events: some Sequence<Message>) {
        let places = Set(events.map(Self.place))
        let conversations = Set(places.map(\.conversation))
        fates = fates.filter { places.contains($0.key) }
        edits = edits.filter { places.contains($0.key) }
        cleared = cleared.filter { conversations.contains($0.key) }
    }

    /// Returns a message or change as a node would send it at `time`, or nil if a node would not send it at all.
    func left(of event: Message, at time: Int64) -> Message? {
        guard event.change == nil || event.change?.kind == .edit else { return event }
        let place = Self.place(of: event)
        let fate = fates[place] ?? Fate()
        if fate.isHidden || place.seq <= cleared[place.conversation] ?? 0 { return nil }
        guard event.state?.isDeleted != true else { return event }
        guard time >= fate.end else {
            guard let edit = edits[place] else { return event }
            return Self.left(of: event, after: edit)
        }
        guard event.change == nil else { return nil }
        var tombstone = event
        tombstone.type = "deleted"
        tombstone.content = ByteBuffer(staticString: "null")
        tombstone.details = MessageDetails(event.details?.extensions.remnant ?? ExtensionValues())
        tombstone.state = MessageState(isDeleted: true)
        return tombstone
    }

    private static func left(of event: Message, after edit: Edit) -> Message? {
        guard event.change == nil else { return (event.sentAt, event.seq) < (edit.time, edit.seq) ? nil : event }
        var message = event
        var details = event.details ?? MessageDetails()
        var state = event.state ?? MessageState()
        details.mentions = edit.mentions ?? details.mentions
        details.preview = details.preview?.kept(with: try? APICoding.value(JSONValue.self, of: edit.content))
        state.editedAt = edit.time
        message.type = edit.type
        message.content = edit.content
        message.details = details.isEmpty ? nil : details
        message.state = state
        return message
    }

    private static func place(of event: Message) -> Place {
        Place(conversation: event.conversation, seq: event.change?.target ?? event.seq)
    }
}
