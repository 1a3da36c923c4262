package import RoostModel

/// Whether a message is unread for one member, and whether it mentions them. Unread counts, badges, push notifications
/// and the list of conversations all decide that with `init(to:of:)`. Muting and archiving play no part here, because
/// they change only whether something is pushed. See docs/internals/decisions/0058-the-node-tells.md.
///
/// The *main line* is the conversation outside its threads.
package enum Attention: Sendable, Comparable {
    case nothing
    case unread
    /// The message is unread, and mentions the member or everybody.
    case mention

    /// The facts about a message that decide its attention.
    package struct Subject: Sendable, Equatable {
        package var seq: UInt64
        package var sender: UserID
        package var isInMainLine: Bool = true
        package var mentionsMember: Bool = false
        /// Whether the message counts for nobody. It is deleted or has expired, or it only records a voice call that
        /// nobody has missed.
        package var isVoid: Bool = false
        package var isReminder: Bool = false

        package init(seq: UInt64, sender: UserID) {
            self.seq = seq
            self.sender = sender
        }

        package init(_ message: Message, for member: UserID) {
            self.init(seq: message.seq, sender: message.sender)
            isInMainLine = message.isInMainLine
            mentionsMember = message.details?.mentions.contains { $0 == member || $0 == .everybody } ?? false
            isVoid = message.state?.isDeleted == true || message.details?.call?.isMissed == false
            isReminder = sender == member && message.details?.isReminder(from: sender, in: message.conversation) == true
        }
    }

    /// A member's state in the thread of a reply. A member starts to follow a thread when a reply mentions them or
    /// everybody, and with any reply in a direct conversation.
    package struct ThreadPart: Sendable, Equatable {
        package var isFollowing: Bool
        /// The seq up to which replies are read, or are from before the member followed the thread.
        package var read: UInt64
        /// The seq up to which the member has really seen the replies.
        package var seen: UInt64

        package init(isFollowing: Bool = false, read: UInt64 = 0, seen: UInt64 = 0) {
            self.isFollowing = isFollowing
            self.read = read
            self.seen = seen
        }

        /// Returns whether the thread's own unread count includes the reply at `seq`, provided that the reply asks for
        /// attention at all.
        package func counts(_ seq: UInt64) -> Bool { isFollowing && seq > read }
    }

    /// The facts about a member that decide a message's attention.
    package struct Member: Sendable {
        package var user: UserID
        /// The seq up to which messages never reached the member, or were cleared by them.
        package var start: UInt64 = 0
        /// The member's read mark in the main line.
        package var read: UInt64 = 0
        /// The messages that the member has deleted for themselves.
        package var hidden: [UInt64] = []
        package var blocked: [UserID] = []
        /// The member's state in the thread of the message that is being judged.
        package var thread = ThreadPart()

        package init(_ user: UserID) { self.user = user }

        package init(_ reader: ConversationReader, blocked: [UserID] = []) {
            self.init(reader.user)
            start = reader.received.after
            read = reader.read
            hidden = reader.hidden
            self.blocked = blocked
        }

        /// Returns whether a message can be shown as the conversation's last message in the member's list, and moves
        /// the conversation up there.
        package func isConcerned(byMessageInMainLine isInMainLine: Bool) -> Bool { isInMainLine || thread.isFollowing }
    }

    package init(to message: Subject, of member: Member) {
        let seq = message.seq
        // A reply that is also in the main line is one message: reading it in either place reads it in both.
        let mark = max(
            member.start, member.thread.seen, message.isInMainLine ? member.read : member.thread.read)
        guard member.isConcerned(byMessageInMainLine: message.isInMainLine), seq > mark, !message.isVoid,
            message.sender != member.user || message.isReminder, !member.hidden.contains(seq)
        else {
            self = .nothing
            return
        }
        self = message.mentionsMember && !member.blocked.contains(message.sender) ? .mention : .unread
    }
}

/// How many messages ask for a member's attention.
package struct UnreadCount: Sendable, Equatable {
    package var messages: UInt64 = 0
    package var mentions: UInt64 = 0

    package init() {}

    package mutating func add(_ attention: Attention) {
        if attention >= .unread { messages += 1 }
        if attention == .mention { mentions += 1 }
    }
}

/// The unread replies in the threads that a member follows.
package struct ThreadCounts: Sendable, Equatable {
    package var unread = UnreadCount()
    /// How many of the unread replies are in the main line too, and are counted there as well.
    package var alsoInMain: UInt64 = 0
    /// How many of the replies in `alsoInMain` are mentions.
    package var mentionsAlsoInMain: UInt64 = 0

    package init() {}

    /// How many of the unread replies are not counted in the main line.
    package var onlyInThreads: UInt64 { unread.messages - min(unread.messages, alsoInMain) }

    /// Returns the unread count under `NotifyLevel.mentions`: the unread replies and the main line's mentions, with
    /// each message counted once.
    func priorityUnread(besideMentions mentions: UInt64) -> UInt64 {
        unread.messages + mentions - min(mentions, mentionsAlsoInMain)
    }
}

extension ConversationState {
    /// Returns false if the member certainly has nothing unread.
    func mayHaveUnread(for user: UserID) -> Bool { readMark(of: user) < lastSeq || lastReplySeq > 0 }

    /// Notes that the user's unread counts in threads may change. Call this before their read mark in the main line
    /// moves, because the mark may pass a reply which a thread counts too.
    func announceThreadCounts(to user: UserID, into output: inout ApplyOutput) {
        if lastReplySeq > 0, lastReplySeq > readMark(of: user) { output.threadNews.append((id, user)) }
    }
}
