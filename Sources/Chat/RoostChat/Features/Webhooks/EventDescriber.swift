import RoostModel
import RoostProtocol

/// The events that come from the log.
package enum EventType: String, CaseIterable {
    case messageCreated = "message.created"
    case messageEdited = "message.edited"
    case messageDeleted = "message.deleted"
    case messagePinned = "message.pinned"
    case messageReactions = "message.reactions"
    case messagePoll = "message.poll"
    case messagePressed = "message.pressed"
    case messageSkipped = "message.skipped"
    case memberAdded = "member.added"
    case memberRemoved = "member.removed"
    case memberRole = "member.role"
    case conversationCreated = "conversation.created"
    case conversationUpdated = "conversation.updated"
    case userCreated = "user.created"
    case userUpdated = "user.updated"
    case userDeleted = "user.deleted"
    case reportCreated = "report.created"
}

/// Puts the events of a partition's log into the form in which applications get them.
package struct EventDescriber {
    private let state: PartitionState

    package init(_ state: PartitionState) { self.state = state }

    /// Nil if the event's command was refused.
    package func webhookEvent(for event: LogEvent) -> WebhookEvent? {
        guard let (type, data) = describe(event) else { return nil }
        // An entry can make two events, and another cluster has other entries at the same place.
        let mark = StableHash.mix(StableHash.of(type.rawValue) ^ UInt64(bitPattern: event.time))
        return WebhookEvent(
            id: "evt_\(state.partition)_\(event.index)_\(String(mark, radix: 36))", type: type.rawValue,
            time: event.time,
            data: data.bytes)
    }

    private func describe(_ event: LogEvent) -> (EventType, JSONText)? {
        switch event.kind {
        case .message(let message):
            guard let type = Self.eventType(of: message) else { return nil }
            return (type, JSONText { $0.value(message) })
        case .removed(let conversation):
            return Self.event(.messageSkipped) {
                $0.field("conversation_id", conversation.description)
                $0.field("through_seq", state.retention(of: conversation).floor)
            }
        case .createConversation(let command):
            guard let row = state.position(of: command.id).map({ state.conversations[$0].row }),
                row.createdAt == event.time
            else {
                return nil
            }
            return Self.event(.conversationCreated) {
                $0.field("conversation_id", command.id.description)
                $0.field("type", command.type.name)
                $0.field("name", row.name)
                $0.field("creator_id", command.creator.description)
                $0.field("member_ids", Set(command.members + [command.creator]).sorted())
            }
        case .createAccount(let user, let createdAt):
            return state.account(user)?.createdAt == createdAt ? describe(user, as: .userCreated) : nil
        case .changeProfile(let user): return describe(user, as: .userUpdated)
        case .deleteAccount(let user): return describe(user, as: .userDeleted)
        case .report(let proposed):
            guard
                let report = state.reports.first(where: {
                    $0.reportedAt == event.time && $0.keyCells == proposed.keyCells
                })
            else { return nil }
            return Self.event(.reportCreated) {
                $0.field("conversation_id", report.conversation.description)
                $0.field("seq", report.seq)
                $0.field("reporter_id", report.reporter.description)
                $0.field("reason", report.reason)
            }
        }
    }

    private func describe(_ user: UserID, as type: EventType) -> (EventType, JSONText)? {
        guard let account = state.account(user) else { return nil }
        return Self.event(type) {
            $0.field("user_id", user.description)
            $0.field("username", account.shownUsername)
            $0.field("name", account.profile.name)
            $0.field("avatar", account.profile.avatar)
            if let about = account.profile.about { $0.field("about", about) }
            if account.profile.isBot { $0.field("bot", true) }
        }
    }

    private static func event(_ type: EventType, _ fields: (inout JSONText) -> Void) -> (EventType, JSONText) {
        (type, .object(fields))
    }

    private static func eventType(of message: Message) -> EventType? {
        switch message.change?.kind {
        case nil: .messageCreated
        case .edit: .messageEdited
        case .delete: .messageDeleted
        case .pin: .messagePinned
        case .reactions: .messageReactions
        case .members(let change):
            !change.added.isEmpty ? .memberAdded : change.removed.isEmpty ? .memberRole : .memberRemoved
        case .conversation: .conversationUpdated
        case .extended(let change): EventType(rawValue: "message." + change.kind)
        // What users delete for themselves is their own business.
        case .hide: nil
        }
    }
}
