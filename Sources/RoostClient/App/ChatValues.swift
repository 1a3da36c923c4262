public import Foundation
public import RoostModel

/// Somebody, as an app shows them. The names are empty until a node has told them.
public struct ChatUser: Identifiable, Equatable, Sendable {
    public let id: UserID
    public let username: String
    /// The chosen name, or else the username.
    public let name: String
    public let avatar: String?
    public let about: String?
    public let isBot: Bool
    public let isDeleted: Bool
    /// Nil if it is unknown, as it is without a connection.
    public let presence: PresenceStatus?
    /// Like `presence`, it is known only of users who are watched.
    public let isQuiet: Bool
    public let status: UserStatus?
    public let isDisabled: Bool
    /// A guest has only the conversations that they were put into.
    public let isGuest: Bool
}

/// A message, as an app shows it.
public struct ChatMessage: Identifiable, Equatable, Sendable {
    /// It stays the same when the message is accepted. Senders choose their ids, so two may choose the same.
    public struct ID: Hashable, Sendable {
        public let sender: UserID
        public let message: MessageID
    }

    /// `delivered` and `read` are said of the user's own messages, when they are true of all other members.
    public enum Delivery: Equatable, Sendable {
        case sending, sent, delivered, read
        /// It stays until `retry` or `discard`.
        case failed(RoostError)
    }

    public struct Reaction: Equatable, Sendable {
        public let emoji: String
        public let count: Int
        public let isMine: Bool
    }

    /// What a message answers. Sender and content are nil while it is not loaded, and when it is gone.
    public struct Quote: Equatable, Sendable {
        /// It is 0 while that message is not sent yet.
        public let seq: UInt64
        public let sender: ChatUser?
        public let content: JSONValue?
    }

    public let id: ID
    public let conversation: ConversationID
    /// Nil until it is accepted.
    public let seq: UInt64?
    public let sender: ChatUser
    public let isMine: Bool
    public let delivery: Delivery
    public let sentAt: Date
    public let type: String
    /// It grows while `stream` is `open`.
    public let content: JSONValue
    /// Nil unless it is a streamed answer.
    public let stream: StreamStage?
    public let replyTo: Quote?
    public let attachments: [Attachment]
    /// Its files that are not uploaded yet.
    public let uploading: [OutgoingFile]
    /// From 0 to 1 while it is `sending` and has such files.
    public let progress: Double?
    public let mentions: [UserID]
    public let mentionsMe: Bool
    public let meta: JSONValue?
    /// The end of a streamed answer is no edit.
    public let editedAt: Date?
    public let expiresAt: Date?
    public let isDeleted: Bool
    public let isPinned: Bool
    public let isForwarded: Bool
    public let reactions: [Reaction]
    /// The seq of its thread's root, if it is a reply.
    public let thread: UInt64?
    public let isAlsoInMain: Bool
    /// Nil unless it is the root of a thread.
    public let replies: ChatReplies?
    /// Its counts include the user's vote before that is accepted.
    public let poll: Poll?
    public let preview: LinkPreview?
    /// Nil unless it is the message of a voice or video call.
    public let call: CallSummary?
    public let buttons: Buttons?
    /// The name of the agent that has sent it for its sender.
    public let agent: String?
    /// Its sender has scheduled it. In the conversation with oneself, it is a reminder.
    public let isScheduled: Bool
    /// It is set if the message has buttons, because a press names it.
    let revision: UInt64?

    /// Empty unless the content is a string.
    public var text: String { content.stringValue ?? "" }
}

/// A conversation, as the list shows it.
public struct ChatSummary: Identifiable, Equatable, Sendable {
    public struct Member: Identifiable, Equatable, Sendable {
        public let user: ChatUser
        public let role: MemberRole
        public var id: UserID { user.id }
    }

    public let id: ConversationID
    public let type: ConversationType
    /// Its name, or else those of the other members.
    public let title: String
    public let avatar: String?
    /// What a group or channel is about.
    public let description: String?
    /// The other user of a direct conversation.
    public let peer: ChatUser?
    /// The first 100.
    public let members: [Member]
    public let memberCount: Int
    /// Nil if the user has left.
    public let role: MemberRole?
    public let lastMessage: ChatMessage?
    public let activeAt: Date
    public let readSeq: UInt64
    public let clearedTo: UInt64
    public let unread: Int
    public let mentions: Int
    /// Unread replies in the threads that the user follows. `unread` and `mentions` count only the main line.
    public let threadUnread: Int
    /// How many of the unread replies in followed threads mention the user or everybody.
    public let threadMentions: Int
    /// The unread messages of the main line and of the followed threads, each counted once.
    public let totalUnread: Int
    /// The part of `totalUnread` that counts under its notification level, even if it is muted.
    public let badge: Int
    /// Nil if it follows the account's level.
    public let notify: NotifyLevel?
    /// Nil unless the user has scheduled messages here.
    public let scheduled: ScheduledSummary?
    /// The revision of the last copy that a node has given. It is 0 until all nodes have version 1.3.
    public let revision: UInt64
    public let typing: [ChatUser]
    /// Nil unless it is muted.
    public let mutedUntil: Date?
    public let isArchived: Bool
    public let isPinned: Bool
    /// Seconds after which its messages disappear.
    public let ttl: UInt32?
    public let rules: ConversationRules
    /// The user has blocked the `peer`. It is known only once the messenger has been online.
    public let isBlocked: Bool
    /// Nil unless the user is silenced.
    public let silencedUntil: Date?
    public let canSend: Bool
    /// A deleted group is in no list. A chat that was open says so here, and is empty.
    public let isDeleted: Bool

    public var isMuted: Bool { mutedUntil != nil }
}
