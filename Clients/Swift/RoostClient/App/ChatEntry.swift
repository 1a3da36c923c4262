public import Foundation
internal import RoostModel

/// An item in a chat's timeline: a message, or an event such as somebody joining.
public enum ChatEntry: Identifiable, Equatable, Sendable {
    case message(ChatMessage)
    case event(ChatEvent)

    public var id: ChatMessage.ID {
        switch self {
        case .message(let message): message.id
        case .event(let event): ChatMessage.ID(sender: event.details.sender, message: event.details.id)
        }
    }

    var message: ChatMessage? { if case .message(let message) = self { message } else { nil } }
}

/// A change of a conversation's members or settings, as an app shows it.
public struct ChatEvent: Equatable, Sendable {
    /// The user who made the change, or nil if an operator of the server made it.
    public let sender: ChatUser?
    public let added: [ChatUser]
    public let removed: [ChatUser]
    /// The roles that changed.
    public let roles: [ChatSummary.Member]
    /// Which of the conversation's settings changed, and to what.
    public let details: StoredEvent

    public var sentAt: Date { Date(timeIntervalSince1970: details.sentAt) }
}

extension ChatEvent {
    init(_ event: StoredEvent, naming person: (UserID) -> ChatUser) {
        let roles = event.roles.sorted { $0.key < $1.key }.compactMap { user, role in
            UserID(user).map { ChatSummary.Member(user: person($0), role: MemberRole(name: role) ?? .member) }
        }
        self.init(
            sender: event.sender == .everybody ? nil : person(event.sender), added: event.added.map(person),
            removed: event.removed.map(person), roles: roles, details: event)
    }
}
