import RoostChat
import RoostModel

/// A model of what users have asked for in threads, and of the results that they got, against which the server's view
/// of threads is checked.
///
/// A *mark* is the seq up to which a user has read. The *main line* is the conversation outside of its threads. All
/// times are virtual nanoseconds.
struct ThreadModel {
    /// Identifies one user in one thread.
    struct Key: Hashable {
        var user: UserID
        var conversation: ConversationID
        /// The seq of the message that starts the thread. In the key of a mark that covers all threads, it is
        /// `ThreadFollow.allThreads`.
        var root: UInt64
    }

    struct Sent {
        /// The thread that the message replies in, or nil if the message is not a reply.
        var reply: ThreadReply?
        /// The users whom the message mentions, including those whom an edit has added.
        var mentions: [UserID]
    }

    var sent: [MessageID: Sent] = [:]
    var following: LastWrites<Key, Bool> = LastWrites()
    /// The users and threads for which following was requested. Following moves the user's mark to the conversation's
    /// current end.
    var askedToFollow: Set<Key> = []
    var askedToUnfollow: Set<Key> = []
    /// The threads in which a member's reply was refused as `unknown_message`.
    var refused: Set<Key> = []
    private(set) var askedMarks: [Key: UInt64] = [:]
    /// The seqs that each mark is known to have reached, each with the time since when that is known.
    private var knownMarks: [Key: [(seq: UInt64, since: UInt64)]] = [:]

    mutating func ask(for key: Key, toHaveRead seq: UInt64) { askedMarks[key] = max(seq, askedMarks[key] ?? 0) }

    mutating func learn(that key: Key, hasRead seq: UInt64, at time: UInt64) {
        if seq > knownMarks[key]?.last?.seq ?? 0 { knownMarks[key, default: []].append((seq, time)) }
    }

    /// Returns the highest mark that the user has set for the thread, or for all threads.
    func askedMark(_ key: Key) -> UInt64 {
        let all = Key(user: key.user, conversation: key.conversation, root: ThreadFollow.allThreads)
        return max(askedMarks[key] ?? 0, askedMarks[all] ?? 0)
    }

    // MARK: Judging

    /// Describes where a view, whose reads began at `time`, contradicts the model. The view's user must always have
    /// been a member of the conversation.
    /// - Parameter askedMainMark: the highest mark that the user has set for the main line.
    func flaws(in view: ThreadView, since time: UInt64, isDirect: Bool, askedMainMark: UInt64) -> [String] {
        var found: [String] = view.history.filter { $0.details?.thread?.asSent != sent[$0.id]?.reply }.map {
            "\($0.seq) is in \($0.details?.thread as Any), not \(sent[$0.id]?.reply as Any)"
        }
        let own: UInt64 = view.history.first { $0.sender == view.user && $0.details?.thread == nil }?.seq ?? 0
        if let read = view.history.first(where: { $0.seq <= view.reading.readSeq }), read.seq > max(own, askedMainMark)
        {
            found.append("nothing in the main line has moved its mark to \(view.reading.readSeq)")
        }
        // Only threads whose root is still in the history are checked, because a thread's followers may be forgotten
        // once retention has removed its root.
        for root in view.history where root.details?.thread == nil {
            let key = Key(user: view.user, conversation: view.conversation, root: root.seq)
            if refused.contains(key), !root.isDeleted { found.append("a reply to \(root.seq) was refused") }
            guard let thread = view.thread(root.seq) else { continue }
            let isNamed = root.sender == view.user || sent[root.id]?.mentions.contains(view.user) == true
            let isFollowing = thread.isFollowing == true
            if !following.values(of: key, initially: isDirect || isNamed, since: time).contains(isFollowing) {
                found.append("thread \(root.seq) is \(isFollowing ? "" : "not ")followed")
            }
            if isFollowing, let flaw = flaw(ofMark: thread.readSeq, key, in: view, since: time, isDirect: isDirect) {
                found.append(flaw)
            }
        }
        return found
    }

    private func flaw(ofMark mark: UInt64, _ key: Key, in view: ThreadView, since time: UInt64, isDirect: Bool)
        -> String?
    {
        if let known = knownMarks[key]?.last(where: { $0.since < time }), mark < known.seq {
            return "the mark of thread \(key.root) is \(mark), and was \(known.seq)"
        }
        let replies = view.replies(to: key.root)
        let own: UInt64 = replies.first { $0.sender == key.user }?.seq ?? 0
        if mark < own { return "the mark of thread \(key.root) is \(mark), below the user's reply \(own)" }
        // A user begins to follow automatically when a reply mentions them, or with any reply in a direct conversation.
        // All replies before that reply then count as read.
        let followsAgain = isDirect && askedToUnfollow.contains(key)
        let mention: UInt64 =
            replies.first {
                followsAgain || sent[$0.id]?.mentions.contains { $0 == key.user || $0 == .everybody } == true
            }?
            .seq ?? 1
        guard !askedToFollow.contains(key), let read = replies.first(where: { $0.seq <= mark }),
            read.seq > max(own, mention - 1, askedMark(key))
        else { return nil }
        return "nothing has moved the mark of thread \(key.root) to \(mark)"
    }
}

extension ThreadView {
    /// Returns the user's state in a thread, or nil if nothing is known of the thread. If the thread has replies but is
    /// neither listed nor opened, the user does not follow it.
    fileprivate func thread(_ root: UInt64) -> MemberThread? {
        threads.first { $0.seq == root }
            ?? (liveReplies(to: root).isEmpty ? nil : MemberThread(conversation: conversation, seq: root))
    }
}
