public import Foundation
public import RoostModel

/// A user, as an app shows them. The names are empty until a node has sent them.
public struct ChatUser: Identifiable, Equatable, Sendable {
    public let id: UserID
    public let username: String
    /// The name that the user has chosen, or else the username.
    public let name: String
    public let avatar: String?
    public let about: String?
    public let isBot: Bool
    public let isDeleted: Bool
    /// Whether the user is online. The value is nil while that is unknown, for example without a connection.
    public let presence: PresenceStatus?
    /// Whether the user has paused notifications or has quiet hours now. Like `presence`, this is known only for users
    /// whose presence the messenger has subscribed to.
    public let isQuiet: Bool
    public let status: UserStatus?
    public let isDisabled: Bool
    /// Whether the user is a guest, who has only the conversations that others have added them to.
    public let isGuest: Bool
}

/// A message, as an app shows it.
public struct ChatMessage: Identifiable, Equatable, Sendable {
    /// Identifies a message, and stays the same when a node accepts it. The sender is part of it because senders choose
    /// their message ids, so two may choose the same.
    public struct ID: Hashable, Sendable {
        public let sender: UserID
        public let message: MessageID
    }

    /// How far a message has got. Only the user's own messages become `delivered` or `read`, once that is true for all
    /// other members.
    public enum Delivery: Equatable, Sendable {
        case sending, sent, delivered, read
        /// The message was refused. It stays in the chat until the app calls `LiveChat.retry` or `LiveChat.discard`.
        case failed(RoostError)
    }

    public struct Reaction: Equatable, Sendable {
        public let emoji: String
        public let count: Int
        public let isMine: Bool
    }

    /// The message that another message replies to. `sender` and `content` are nil while the quoted message is not
    /// loaded, and when it is gone.
    public struct Quote: Equatable, Sendable {
        /// The seq of the quoted message, or 0 while that message is not sent yet.
        public let seq: UInt64
        public let sender: ChatUser?
        public let content: JSONValue?
    }

    public let id: ID
    public let conversation: ConversationID
    /// The message's position in its conversation, or nil until a node has accepted the message.
    public let seq: UInt64?
    public let sender: ChatUser
    public let isMine: Bool
    public let delivery: Delivery
    public let sentAt: Date
    public let type: String
    /// The content, which grows while `stream` is `open`.
    public let content: JSONValue
    /// The stage of a streamed answer, which is a message that arrives in pieces. It is nil for other messages.
    public let stream: StreamStage?
    public let replyTo: Quote?
    public let attachments: [Attachment]
    /// The message's files that are not uploaded yet.
    public let uploading: [OutgoingFile]
    /// The progress of the upload from 0 to 1, while the message is `sending` and has files in `uploading`.
    public let progress: Double?
    public let mentions: [UserID]
    public let mentionsMe: Bool
    public let meta: JSONValue?
    /// When the message was last edited. The end of a streamed answer does not count as an edit.
    public let editedAt: Date?
    public let expiresAt: Date?
    public let isDeleted: Bool
    public let isPinned: Bool
    public let isForwarded: Bool
    public let reactions: [Reaction]
    /// The seq of the thread's root, if the message is a reply in a thread.
    public let thread: UInt64?
    public let isAlsoInMain: Bool
    /// A summary of the replies, or nil unless the message is the root of a thread.
    public let replies: ChatReplies?
    /// The message's poll. The counts include the user's own vote even before a node has accepted that vote.
    public let poll: Poll?
    public let preview: LinkPreview?
    /// The summary of a voice or video call, if the message stands for such a call.
    public let call: CallSummary?
    public let buttons: Buttons?
    /// The name of the agent that sent the message on its sender's behalf.
    public let agent: String?
    /// Whether the sender had scheduled the message. In the conversation with oneself, such a message is a reminder.
    public let isScheduled: Bool
    /// The message's revision. It is set only if the message has buttons, because a press names the revision that the
    /// user saw.
    let revision: UInt64?

    /// The content if that is a string, and otherwise an empty string.
    public var text: String { content.stringValue ?? "" }
}

/// A conversation, as the list of conversations shows it.
public struct ChatSummary: Identifiable, Equatable, Sendable {
    public struct Member: Identifiable, Equatable, Sendable {
        public let user: ChatUser
        public let role: MemberRole
        public var id: UserID { user.id }
    }

    public let id: ConversationID
    public let type: ConversationType
    /// The conversation's name, or else the names of the other members.
    public let title: String
    public let avatar: String?
    /// What a group or channel is about.
    public let description: String?
    /// The other user of a direct conversation.
    public let peer: ChatUser?
    /// The first 100 members.
    public let members: [Member]
    public let memberCount: Int
    /// The user's own role, or nil if the user has left.
    public let role: MemberRole?
    public let lastMessage: ChatMessage?
    public let activeAt: Date
    public let readSeq: UInt64
    public let clearedTo: UInt64
    public let unread: Int
    public let mentions: Int
    /// The number of unread replies in the threads that the user follows. `unread` and `mentions` count only the main
    /// line, which is the part of the conversation outside threads.
    public let threadUnread: Int
    /// How many of the unread replies in followed threads mention the user or everybody.
    public let threadMentions: Int
    /// The unread messages of the main line and of the followed threads, each counted once.
    public let totalUnread: Int
    /// The part of `totalUnread` that counts under the conversation's notification level, even if the conversation is
    /// muted.
    public let badge: Int
    /// The conversation's own notification level, or nil if it follows the account's level.
    public let notify: NotifyLevel?
    /// A summary of the messages that the user has scheduled in this conversation, or nil if there are none.
    public let scheduled: ScheduledSummary?
    /// The revision of the last copy of the conversation that a node has sent.
    public let revision: UInt64
    public let typing: [ChatUser]
    /// When the muting ends, or nil unless the conversation is muted.
    public let mutedUntil: Date?
    public let isArchived: Bool
    public let isPinned: Bool
    /// The number of seconds after which the conversation's messages disappear.
    public let ttl: UInt32?
    public let rules: ConversationRules
    /// Whether the user has blocked the `peer`. This is known only once the messenger has been online.
    public let isBlocked: Bool
    /// Until when the user may not post here, or nil unless the user is silenced.
    public let silencedUntil: Date?
    public let canSend: Bool
    /// Whether the group was deleted. A deleted group is in no list, so only a chat that was already open shows this,
    /// and that chat is empty.
    public let isDeleted: Bool

    public var isMuted: Bool { mutedUntil != nil }
}
