import RoostChat
import RoostModel

/// What users have asked for in threads, and what they were told. All times are virtual nanoseconds.
struct ThreadModel {
    /// One user's part in one thread.
    struct Key: Hashable {
        var user: UserID
        var conversation: ConversationID
        /// It may be `ThreadFollow.allThreads` in a mark.
        var root: UInt64
    }

    struct Sent {
        /// Nil for a message of the main line.
        var reply: ThreadReply?
        /// It includes those whom an edit mentions.
        var mentions: [UserID]
    }

    var sent: [MessageID: Sent] = [:]
    var following: LastWrites<Key, Bool> = LastWrites()
    /// Those who have asked to follow, which moves their mark to wherever the conversation has got.
    var askedToFollow: Set<Key> = []
    var askedToUnfollow: Set<Key> = []
    /// The threads in which a member's reply was refused as `unknown_message`.
    var refused: Set<Key> = []
    private(set) var askedMarks: [Key: UInt64] = [:]
    /// How far each mark is known to have got, and since when.
    private var knownMarks: [Key: [(seq: UInt64, since: UInt64)]] = [:]

    mutating func ask(for key: Key, toHaveRead seq: UInt64) { askedMarks[key] = max(seq, askedMarks[key] ?? 0) }

    mutating func learn(that key: Key, hasRead seq: UInt64, at time: UInt64) {
        if seq > knownMarks[key]?.last?.seq ?? 0 { knownMarks[key, default: []].append((seq, time)) }
    }

    /// The highest mark that the user has set for the thread, or for all threads.
    func askedMark(_ key: Key) -> UInt64 {
        let all = Key(user: key.user, conversation: key.conversation, root: ThreadFollow.allThreads)
        return max(askedMarks[key] ?? 0, askedMarks[all] ?? 0)
    }

    // MARK: Judging

    /// Where a view that was begun at `time` contradicts the model. Its user must always have been a member.
    /// - Parameter askedMainMark: the highest mark that they have set for the main line.
    func flaws(in view: ThreadView, since time: UInt64, isDirect: Bool, askedMainMark: UInt64) -> [String] {
        var found: [String] = view.history.filter { $0.details?.thread?.asSent != sent[$0.id]?.reply }.map {
            "\($0.seq) is in \($0.details?.thread as Any), not \(sent[$0.id]?.reply as Any)"
        }
        let own: UInt64 = view.history.first { $0.sender == view.user && $0.details?.thread == nil }?.seq ?? 0
        if let read = view.history.first(where: { $0.seq <= view.reading.readSeq }), read.seq > max(own, askedMainMark)
        {
            found.append("nothing in the main line has moved its mark to \(view.reading.readSeq)")
        }
        // Once retention has removed a root, its followers may be forgotten.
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
        let replies: [Message] = view.replies(to: key.root)
        let own: UInt64 = replies.first { $0.sender == key.user }?.seq ?? 0
        if mark < own { return "the mark of thread \(key.root) is \(mark), below the user's reply \(own)" }
        // Whoever begins to follow because of a mention, or of any direct reply, has read all replies before it.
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
    /// A thread with replies that is neither listed nor opened is one that the user does not follow.
    fileprivate func thread(_ root: UInt64) -> MemberThread? {
        threads.first { $0.seq == root }
            ?? (liveReplies(to: root).isEmpty ? nil : MemberThread(conversation: conversation, seq: root))
    }
}
