internal import RoostModel

/// Holds streamed answers back from the application until they are complete. A streamed answer is a message that begins
/// empty, grows in pieces, and is ended by an edit. The application gets the whole message once, in place of that edit.
struct AwaitedAnswers: Sendable {
    /// The most entries in each of `awaited` and `ended`. When either is full, its oldest entry is dropped.
    private static let limit = 4_096
    /// How long an unfinished answer may hold back the read mark, in microseconds. Its end may never arrive, for
    /// example while the sender is blocked.
    private static let maxWait: Int64 = 600_000_000

    var me: UserID?
    private var awaited: [MessagePlace: Message] = [:]
    /// The time of the last edit of each answer that the application has been given.
    private var ended: [MessagePlace: Int64] = [:]

    func awaits(_ message: Message) -> Bool {
        !awaited.isEmpty && message.details?.stream != .open
            && awaited[MessagePlace(message.conversation, message.seq)] != nil
    }

    /// Returns the unfinished answers of other users that may hold back the read mark.
    func open(in conversation: ConversationID, at time: Int64) -> [Message] {
        awaited.values.filter { $0.conversation == conversation && $0.sender != me && $0.sentAt > time - Self.maxWait }
    }

    /// Returns what the application gets for an incoming message or change, or nil if it gets nothing.
    ///
    /// If an earlier run of the program has acknowledged an answer's beginning, the message is built from its final
    /// edit. It then has `DeviceID.reader` as its origin, and its other fields must be fetched from the history.
    mutating func pass(_ event: Message) -> Message? {
        let place = MessagePlace(event.conversation, event.change?.target ?? event.seq)
        let stage = event.details?.stream
        switch event.change?.kind {
        case nil where stage == .open:
            if ended[place] == nil { awaited[place] = event }
            if awaited.count > Self.limit, let oldest = awaited.min(by: { $0.value.sentAt < $1.value.sentAt }) {
                awaited[oldest.key] = nil
            }
            return nil
        case nil:
            guard ended[place] == nil else { return nil }
            if awaited.removeValue(forKey: place) != nil || stage != nil {
                end(place, at: event.state?.editedAt ?? event.sentAt)
            }
            return event
        case .edit?:
            if let time = ended[place] { return event.sentAt > time ? event : nil }
            // The user's own answer needs no rebuilding: it was begun here, and this edit means that a node has
            // interrupted it.
            let isUnknown = stage != nil && event.sender != me
            guard var message = awaited.removeValue(forKey: place) ?? (isUnknown ? event : nil) else { return event }
            var details = message.details ?? MessageDetails()
            var state = message.state ?? MessageState()
            details.stream = stage ?? .done
            state.editedAt = event.sentAt
            if let mentions = event.details?.mentions, !mentions.isEmpty { details.mentions = mentions }
            message.seq = place.seq
            message.type = event.type
            message.content = event.content
            message.details = details
            message.state = state
            message.change = nil
            end(place, at: event.sentAt)
            return message
        case .delete?, .hide?: return awaited.removeValue(forKey: place) == nil ? event : nil
        default: return event
        }
    }

    private mutating func end(_ place: MessagePlace, at time: Int64) {
        ended[place] = time
        if ended.count > Self.limit, let oldest = ended.min(by: { $0.value < $1.value }) { ended[oldest.key] = nil }
    }
}
