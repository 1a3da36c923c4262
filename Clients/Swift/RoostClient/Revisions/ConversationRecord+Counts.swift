internal import RoostModel

/// How far the user has read on this device. This mark is kept beside the node's read mark, `read_seq`, until the
/// node's mark has reached it.
struct OwnReadMark: Codable, Equatable, Sendable {
    var seq: UInt64
    /// How many messages up to `countedTo` the user has not seen.
    var unseen: Int
    var countedTo: UInt64
    /// The seq of an unfinished streamed answer (a message that arrives in pieces). The mark stays before that message,
    /// although the user has seen it.
    var openAnswer: UInt64?
}

/// Keeps a conversation's unread counts. The device itself counts only what its user has read, and new plain messages,
/// which excludes for example replies in threads. All other counts come from nodes.
extension ConversationRecord {
    var shownReadSeq: UInt64 { max(readSeq, ownMark?.seq ?? 0) }
    var shownUnread: Int { hasLeft ? 0 : min(unread ?? 0, ownMark?.unseen ?? .max) }
    var shownTotalUnread: Int { hasLeft ? 0 : shownUnread &+ unreadOnlyInThreads }

    /// The number of unread replies that appear only in threads. A store of version 1.2 has no `totalUnread`, so
    /// `threadUnread` stands in for it.
    private var unreadOnlyInThreads: Int { totalUnread.map { max(0, $0 &- (unread ?? 0)) } ?? threadUnread ?? 0 }

    /// Counts a message that was sent in the conversation. A message that is passed twice is counted once.
    mutating func count(_ message: MessageRecord, me: UserID) {
        defer { lastSeq = max(lastSeq, message.seq) }
        guard message.isPlain else { return }
        if var mark = ownMark, message.seq > mark.countedTo, message.sender != me {
            mark.unseen = mark.unseen &+ 1
            mark.countedTo = message.seq
            ownMark = mark
        }
        guard message.seq > lastSeq else { return }
        lastMessage = message
        activeAt = max(activeAt ?? 0, message.sentAt)
        let inThreads = unreadOnlyInThreads
        if message.sender == me {
            if shownReadSeq < message.seq - 1 { presumedReadSeq = message.seq }
            readSeq = message.seq
            unread = 0
            lowerMentions(to: 0)
            forgetMarkIfReached()
        } else {
            unread = (unread ?? 0) &+ 1
        }
        totalUnread = (unread ?? 0) &+ inThreads
    }

    /// Ends the wait for the streamed answer that has held the read mark back. That message counts as unread from now
    /// on, and so does everything after it.
    mutating func releaseMark() {
        guard ownMark?.openAnswer != nil else { return }
        ownMark?.openAnswer = nil
        ownMark?.unseen = unread ?? 0
        forgetMarkIfReached()
    }

    mutating func forgetMarkIfReached() {
        if let mark = ownMark, readSeq >= mark.openAnswer ?? mark.seq { ownMark = nil }
    }
}

extension ChatState {
    /// Records that the user has seen the messages up to `seq`, or all messages if it is nil. Returns the new read mark
    /// if that has moved. The mark stays before a streamed answer that is still being written, because the finished
    /// answer must still count as new.
    mutating func see(_ id: ConversationID, upTo seq: UInt64?) -> UInt64? {
        guard let known = conversations[id], !known.hasLeft else { return nil }
        let seen = max(seq ?? known.lastSeq, known.seenTo)
        let before: UInt64 = known.readSeq == known.presumedReadSeq ? known.ownMark?.seq ?? 0 : known.shownReadSeq
        guard seen > before else { return nil }
        let held: [MessageRecord] = (timelines[id]?.messages ?? []) + [known.lastMessage].compactMap { $0 }
        let open = held.first {
            $0.streaming == true && $0.sender != me && (before + 1...seen).contains($0.seq)
                && ($0.isInMain || !hasThreads)
        }
        let answer = isCutOff(from: id) ? nil : open?.seq
        let mark = OwnReadMark(
            seq: answer.map { $0 - 1 } ?? seen, unseen: unseen(after: seen, in: known), countedTo: known.lastSeq,
            openAnswer: answer)
        if mark != known.ownMark {
            update(id) {
                $0.ownMark = mark
                $0.seenTo = seen
            }
        }
        return mark.seq > before ? mark.seq : nil
    }

    /// Returns the number of unread messages after `seq`. If those messages are not all loaded, the result is an upper
    /// bound.
    private func unseen(after seq: UInt64, in known: ConversationRecord) -> Int {
        guard let loaded = timelines[known.id], !loaded.hasNewer, loaded.messages.first?.seq ?? .max <= seq else {
            return min(known.shownUnread, Int(clamping: known.lastSeq - min(known.lastSeq, seq)))
        }
        let isSelfChat = known.type == "self"
        return messages(in: known.id).count {
            $0.canBeUnread(inSelfChat: isSelfChat) && $0.isInMain && $0.call?.isMissed != false && $0.seq ?? 0 > seq
        }
    }
}
