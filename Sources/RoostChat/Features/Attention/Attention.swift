package import RoostModel

/// How much a message asks of one member. Counts, badges, pushes and the list all decide by `init(to:of:)`. Muting and
/// archiving play no part in it: they change only whether something is pushed. See
/// docs/internals/decisions/0058-the-node-tells.md.
package enum Attention: Sendable, Comparable {
    case nothing
    case unread
    /// It is unread, and mentions the member or everybody.
    case mention

    /// What matters about a message.
    package struct Subject: Sendable, Equatable {
        package var seq: UInt64
        package var sender: UserID
        package var isInMainLine: Bool = true
        package var mentionsMember: Bool = false
        /// It is deleted or has expired, or it only records a call that nobody has missed.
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

    /// A member's part in the thread of a reply. They come to follow it when a reply mentions them or everybody, and by
    /// any reply in a direct conversation.
    package struct ThreadPart: Sendable, Equatable {
        package var isFollowing: Bool
        /// The replies up to here are read, or are from before the member followed.
        package var read: UInt64
        /// The member has really seen the replies up to here.
        package var seen: UInt64

        package init(isFollowing: Bool = false, read: UInt64 = 0, seen: UInt64 = 0) {
            self.isFollowing = isFollowing
            self.read = read
            self.seen = seen
        }

        /// Whether the thread's own count has this reply, if it asks for attention at all.
        package func counts(_ seq: UInt64) -> Bool { isFollowing && seq > read }
    }

    /// What matters about a member.
    package struct Member: Sendable {
        package var user: UserID
        /// The messages up to here never reached them, or they have cleared them.
        package var start: UInt64 = 0
        /// Their read mark in the main line.
        package var read: UInt64 = 0
        /// The messages that they have deleted for themselves.
        package var hidden: [UInt64] = []
        package var blocked: [UserID] = []
        /// It is about the thread of the message in question.
        package var thread = ThreadPart()

        package init(_ user: UserID) { self.user = user }

        package init(_ reader: ConversationReader, blocked: [UserID] = []) {
            self.init(reader.user)
            start = reader.received.after
            read = reader.read
            hidden = reader.hidden
            self.blocked = blocked
        }

        /// Whether such a message can be the conversation's line in their list, and lifts it there.
        package func isConcerned(byMessageInMainLine isInMainLine: Bool) -> Bool { isInMainLine || thread.isFollowing }
    }

    package init(to message: Subject, of member: Member) {
        let seq: UInt64 = message.seq
        // A reply that is also in the main line is one message: reading it in either place reads it in both.
        let mark: UInt64 = max(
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
    /// So many of them are in the main line too, and are counted there as well.
    package var alsoInMain: UInt64 = 0
    /// So many of those are mentions.
    package var mentionsAlsoInMain: UInt64 = 0

    package init() {}

    /// How many of them no other count has.
    package var onlyInThreads: UInt64 { unread.messages - min(unread.messages, alsoInMain) }

    /// What counts under `NotifyLevel.mentions`: these replies and the main line's mentions, each once.
    func priorityUnread(besideMentions mentions: UInt64) -> UInt64 {
        unread.messages + mentions - min(mentions, mentionsAlsoInMain)
    }
}

extension ConversationState {
    /// It is false if a member certainly has nothing unread.
    func mayHaveUnread(for user: UserID) -> Bool { readMark(of: user) < lastSeq || lastReplySeq > 0 }

    /// Call it before the user's mark in the main line moves, because that may pass a reply which a thread counts too.
    func announceThreadCounts(to user: UserID, into output: inout ApplyOutput) {
        if lastReplySeq > 0, lastReplySeq > readMark(of: user) { output.threadNews.append((id, user)) }
    }
}
