import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// Everything that the server tells one member about the threads of one conversation.
///
/// A thread's *root* is the message that starts it. The *main line* is the conversation without the replies that are
/// only in threads, and a *mark* is the seq up to which a user has read.
struct ThreadView: Sendable, Equatable {
    /// A thread that was read on its own, by the seq of its root.
    struct Opened: Sendable, Equatable {
        var root: UInt64
        /// The member's state in the thread, or nil if the node knows no such thread.
        var thread: MemberThread?
        var page: [Message]
    }

    var user: UserID
    var conversation: ConversationID
    var lastSeq: UInt64
    var reading: ReadingState
    /// The unfiltered history, newest first. It has every readable message from `start` on.
    var history: [Message]
    var start: UInt64
    var mainLine: [Message]
    /// This conversation's part of the user's list of threads.
    var listed: [MemberThread]
    var opened: [Opened]

    /// The threads whose replies are all in `history`.
    var threads: [MemberThread] { (listed + opened.compactMap(\.thread)).filter { $0.seq >= start } }

    func message(_ seq: UInt64) -> Message? { history.first { $0.seq == seq } }
    /// Returns a thread's replies, newest first, including deleted replies.
    func replies(to root: UInt64) -> [Message] { history.filter { $0.details?.thread?.root == root } }
    func liveReplies(to root: UInt64) -> [Message] { replies(to: root).filter { !$0.isDeleted } }

    // MARK: Agreement

    /// Describes where the results of the other reads contradict the unfiltered history, or each other.
    /// - Parameter askedMark: returns the highest mark that the user has set in the thread of a root.
    func contradictions(askedMark: (UInt64) -> UInt64) -> [String] {
        contradictionsOfMainLine(askedMark) + contradictionsOfList + contradictionsOfThreads
    }

    private func contradictionsOfMainLine(_ askedMark: (UInt64) -> UInt64) -> [String] {
        let main = history.filter { $0.details?.thread?.isAlsoInMain ?? true }
        // A reply that is also in the main line can become read through its thread. It certainly is read if the user
        // has replied there later, and it may be read if the user has sent a mark that could still be in flight.
        let unread: [Message] = main.filter { message in
            let own: Message? = message.details?.thread.flatMap { replies(to: $0.root).first { $0.sender == user } }
            return message.seq > max(reading.readSeq, own?.seq ?? 0) && !message.isDeleted && message.sender != user
        }
        let unmarked = unread.filter { $0.seq > $0.details?.thread.map { askedMark($0.root) } ?? 0 }
        let least: (UInt64, UInt64) = counts(of: unmarked)
        let most: (UInt64, UInt64) = counts(of: unread)
        let isRight = (least.0...most.0).contains(reading.unread) && (least.1...most.1).contains(reading.mentions)
        var found: [String] = []
        if mainLine.filter({ $0.seq >= start }) != main {
            found.append("the main line has \(mainLine.map(\.seq)), not \(main.map(\.seq))")
        }
        if reading.readSeq + 1 >= start, !isRight {
            found.append("the main line has \((reading.unread, reading.mentions)) unread, not \(least) to \(most)")
        }
        for message in history where message.details?.replies != summary(of: message.seq) {
            found.append(
                "\(message.seq) shows \(message.details?.replies as Any), not \(summary(of: message.seq) as Any)")
        }
        return found
    }

    private var contradictionsOfList: [String] {
        let total = reading.details?.threads.unread ?? UnreadCount()
        var found: [String] = []
        if (total.messages, total.mentions) != listed.reduce((0, 0), { ($0.0 + $1.unread, $0.1 + $1.mentions) }) {
            found.append(
                "the threads have \(total) unread, but the list has \(listed.map { ($0.unread, $0.mentions) })")
        }
        let times: [Int64] = listed.compactMap { $0.isFollowing == true ? $0.replies?.lastAt : nil }
        if times.count < listed.count || zip(times, times.dropFirst()).contains(where: { $0 <= $1 }) {
            found.append("the list is not the followed threads, latest first: \(listed)")
        }
        for var thread in opened.compactMap(\.thread) {
            thread.root = nil
            let isDue = thread.isFollowing == true && thread.replies != nil
            if listed.first(where: { $0.seq == thread.seq }) != (isDue ? thread : nil) {
                found.append("the list contradicts \(thread)")
            }
        }
        return found
    }

    private var contradictionsOfThreads: [String] {
        var found: [String] = []
        for item in opened where item.root >= start {
            if item.page != replies(to: item.root) {
                found.append(
                    "thread \(item.root) has \(item.page.map(\.seq)), not \(replies(to: item.root).map(\.seq))")
            }
            let exists = message(item.root)?.isDeleted == false || summary(of: item.root) != nil
            if exists != (item.thread != nil) { found.append("thread \(item.root) \(exists ? "is missing" : "opens")") }
        }
        for thread in threads {
            let unread: [Message] = liveReplies(to: thread.seq).filter { reply in
                let isReadInMain = reply.details?.thread?.isAlsoInMain == true && reply.seq <= reading.readSeq
                return thread.isFollowing == true && reply.seq > thread.readSeq && !isReadInMain
            }
            if thread.replies != summary(of: thread.seq) || (thread.unread, thread.mentions) != counts(of: unread) {
                found.append("\(thread) should have \(summary(of: thread.seq) as Any) and \(counts(of: unread)) unread")
            }
        }
        return found
    }

    private func counts(of unread: [Message]) -> (messages: UInt64, mentions: UInt64) {
        let mentions: Int = unread.count { $0.details?.mentions.contains { $0 == user || $0 == .everybody } ?? false }
        return (UInt64(unread.count), UInt64(mentions))
    }

    private func summary(of root: UInt64) -> ThreadSummary? {
        let replies = liveReplies(to: root)
        guard let last = replies.first else { return nil }
        var users: [UserID] = []
        for reply in replies where !users.contains(reply.sender) { users.append(reply.sender) }
        return ThreadSummary(
            count: UInt64(replies.count), lastSeq: last.seq, lastAt: last.sentAt, users: Array(users.prefix(5)))
    }
}

/// The reads that make up a `ThreadView`. They are the same reads that the HTTP routes use.
struct ThreadViewReads: SteadyReads {
    var user: UserID
    var conversation: ConversationID
    var partition: PartitionID
    /// The roots of the threads that are read on their own.
    var roots: [UInt64]
    /// How many of the newest messages are read.
    var limit: UInt32

    func readOnce(at node: Node) async -> ThreadView? {
        let page = HistoryRead(of: conversation, for: user, before: .max, after: nil, limit: limit)
        guard let snapshot = try? await node.read(ConversationRead(conversation, for: user)).get(),
            snapshot.members.contains(where: { $0.user == user && $0.current }), let reading = snapshot.reading,
            let history = try? await node.read(page).get(),
            let mainLine = try? await node.read(ThreadHistoryRead(page, root: nil)).get(),
            let listed = await list(at: node)
        else { return nil }
        var opened: [ThreadView.Opened] = []
        for root in roots {
            let thread: Result<MemberThread, Rejection> = await node.read(
                ThreadRead(ThreadRootRead(conversation: conversation, seq: root, user: user)))
            if case .failure(let rejection) = thread, rejection != .unknownMessage { return nil }
            guard let replies = try? await node.read(ThreadHistoryRead(page, root: root)).get() else { return nil }
            opened.append(ThreadView.Opened(root: root, thread: try? thread.get(), page: replies))
        }
        return ThreadView(
            user: user, conversation: conversation, lastSeq: snapshot.lastSeq, reading: reading, history: history,
            start: history.count < limit ? 0 : history.last?.seq ?? 0, mainLine: mainLine, listed: listed,
            opened: opened)
    }

    /// Reads the user's list of threads, and returns those of this conversation. The first page is short, so that
    /// paging is exercised.
    private func list(at node: Node) async -> [MemberThread]? {
        var read = ThreadsRead(user: user, after: nil, limit: 3, onlyUnread: false, withRoots: false)
        var threads: [MemberThread] = []
        while let page = try? await node.read(read, of: partition).get() {
            threads += page.threads.filter { $0.conversation == conversation }
            guard page.hasMore else { return threads }
            read.after = page.threads.last?.place
            read.limit = ThreadsRead.maxThreads
        }
        return nil
    }
}
