internal import RoostModel

/// Holds streamed messages back from the consumer, who gets each once, in place of the edit that ends it.
struct AwaitedAnswers: Sendable {
    /// Of each table. Beyond it the oldest is forgotten.
    private static let limit = 4_096
    /// In microseconds. The end may never come, for example while the sender is blocked.
    private static let patience: Int64 = 600_000_000

    var me: UserID?
    private var awaited: [MessagePlace: Message] = [:]
    /// When those that were handed over were last edited.
    private var ended: [MessagePlace: Int64] = [:]

    func awaits(_ message: Message) -> Bool {
        !awaited.isEmpty && message.details?.stream != .open
            && awaited[MessagePlace(message.conversation, message.seq)] != nil
    }

    /// Those of other users that may hold back the read mark.
    func open(in conversation: ConversationID, at time: Int64) -> [Message] {
        awaited.values.filter { $0.conversation == conversation && $0.sender != me && $0.sentAt > time - Self.patience }
    }

    /// What the consumer gets for an event. A message whose beginning an earlier run of the program has acknowledged
    /// is made of its last edit, and has `DeviceID.reader` for its origin: history has the rest.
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
            // The user's own answer was begun here, and interrupted by a node.
            let isUnknown = stage != nil && event.sender != me
            guard var message = awaited.removeValue(forKey: place) ?? (isUnknown ? event : nil) else { return event }
            var details = message.details ?? MessageDetails()
            var state = message.state ?? MessageState()
            (details.stream, state.editedAt) = (stage ?? .done, event.sentAt)
            if let mentions = event.details?.mentions, !mentions.isEmpty { details.mentions = mentions }
            (message.seq, message.type, message.content) = (place.seq, event.type, event.content)
            (message.details, message.state, message.change) = (details, state, nil)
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
