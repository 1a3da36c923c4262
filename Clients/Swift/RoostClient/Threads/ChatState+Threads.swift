public import Foundation
public import RoostModel
internal import RoostProtocol

/// A summary of a thread's replies, for showing at its root, which is the message that the thread began with.
public struct ChatReplies: Equatable, Sendable {
    public let count: Int
    public let lastSeq: UInt64
    public let lastAt: Date
    /// The last five users who replied, latest first.
    public let users: [ChatUser]
}

/// A thread, as a list of threads or the header of the thread's screen shows it.
public struct ChatThread: Identifiable, Equatable, Sendable {
    public struct ID: Hashable, Sendable {
        public let conversation: ConversationID
        /// The seq of the root.
        public let seq: UInt64
    }

    public let id: ID
    /// The root message. It is nil while it is not loaded, and if the user cannot read it.
    public let root: ChatMessage?
    public let replies: ChatReplies?
    public let isFollowing: Bool
    public let readSeq: UInt64
    /// Both counts are 0 unless the user follows the thread.
    public let unread: Int, mentions: Int
}

/// A read mark that covers threads. Nodes do not confirm a `read` frame, so the mark is stored until a node is known to
/// have it.
struct WaitingMark: Codable, Equatable, Sendable {
    /// The seq of the thread's root. Nil stands for all threads and the messages outside them.
    var root: UInt64?
    var seq: UInt64

    func frame(in id: ConversationID) -> ClientRead { (root.map(MessageLine.thread) ?? .all).read(id, upTo: seq) }
}

extension ChatState {
    private static let maxMarks: Int = 64

    /// The timeline of an open chat, or of one of its open threads.
    subscript(id: ConversationID, root: UInt64?) -> Timeline? {
        get { if let root { timelines[id]?.threads[root] } else { timelines[id] } }
        set { if let root { timelines[id]?.threads[root] = newValue } else { timelines[id] = newValue } }
    }

    // MARK: What nodes tell

    /// Applies a node's response about an open thread.
    mutating func receive(_ told: ThreadRecord) {
        let id = told.conversation
        let root = loaded([told.root].compactMap { $0 }, in: id).first
        // The root is kept only among the timeline's `quoted` messages, where edits and deletions reach it.
        var status = told
        status.root = nil
        timelines[id]?.threads[told.seq]?.status = status
        if root == nil || timelines[id]?.threads[told.seq]?.lookUp(told.seq) == nil {
            timelines[id]?.threads[told.seq]?.quoted[told.seq] = .some(root)
        }
        forget([MessageLine.thread(told.seq).read(id, upTo: told.readSeq)])
    }

    // MARK: Read marks

    /// The marks that have to be sent again in a new session.
    var waitingMarks: [ClientRead] {
        conversations.values.filter { !$0.hasLeft }.sorted { $0.id < $1.id }.flatMap { known in
            (known.threadMarks ?? []).map { $0.frame(in: known.id) }
        }
    }

    /// Records that the user has seen an open thread up to `seq`, or all of it if `seq` is nil. Returns the frame to
    /// send if the read mark has moved. The mark stays before a streamed answer whose pieces are still arriving.
    mutating func see(thread root: UInt64, in id: ConversationID, upTo seq: UInt64?) -> ClientRead? {
        let shown = thread(root, in: id)
        let replies = self[id, root]?.messages ?? []
        let wanted: UInt64 = seq ?? max(shown.replies?.lastSeq ?? 0, replies.last?.seq ?? 0)
        let answer = replies.first { $0.streaming == true && $0.seq > shown.readSeq }
        let mark: UInt64 = isCutOff(from: id) ? wanted : min(wanted, (answer?.seq ?? .max) - 1)
        return mark > max(shown.readSeq, root) ? keep(WaitingMark(root: root, seq: mark), in: id) : nil
    }

    /// Stores a read mark, and returns the frame to send. Returns nil if the stored mark is at least as far already.
    mutating func keep(_ mark: WaitingMark, in id: ConversationID) -> ClientRead? {
        guard let known = conversations[id], !known.hasLeft else { return nil }
        let marks = known.threadMarks ?? []
        guard mark.seq > marks.first(where: { $0.root == mark.root })?.seq ?? 0 else { return nil }
        update(id) { $0.threadMarks = (marks.filter { $0.root != mark.root } + [mark]).suffix(Self.maxMarks) }
        return mark.frame(in: id)
    }

    /// Forgets the waiting marks that go no further than the marks in `arrived`, which the nodes are known to have.
    mutating func forget(_ arrived: [ClientRead]) {
        for read in arrived {
            let marks = conversations[read.conversation]?.threadMarks ?? []
            let rest = marks.filter { $0.root != read.thread || $0.seq > read.seq }
            if rest != marks { update(read.conversation) { $0.threadMarks = rest.isEmpty ? nil : rest } }
        }
    }

    // MARK: Views

    /// Returns the summary of the open thread whose root has this seq.
    func thread(_ seq: UInt64, in id: ConversationID) -> ChatThread {
        thread(seq, in: id, root: timelines[id]?.lookUp(seq), status: self[id, seq]?.status)
    }

    func thread(_ seq: UInt64, in id: ConversationID, root record: MessageRecord?, status: ThreadRecord?) -> ChatThread
    {
        let root: ChatMessage? = record.flatMap {
            $0.isShownAsRoot ? message($0.erased(at: now), among: receivers(in: id)) : nil
        }
        let replies: ChatReplies? = root == nil ? view(status?.repliesRecord) : root?.replies
        let marks: [WaitingMark] = conversations[id]?.threadMarks?.filter { $0.root ?? seq == seq } ?? []
        let written: UInt64 = self[id, seq]?.messages.last { $0.sender == me && !$0.isDeleted }?.seq ?? 0
        // The user's own reply counts as reading the thread up to there, until a node's status includes that reply.
        // Nodes leave deleted replies out of the status, so those do not count.
        let assumed: UInt64 = written > status?.replies?.lastSeq ?? 0 ? written : 0
        let readSeq: UInt64 = marks.map(\.seq).reduce(max(status?.readSeq ?? 0, assumed), max)
        let isRead = readSeq >= replies?.lastSeq ?? 0 || conversations[id]?.hasLeft == true
        return ChatThread(
            id: ChatThread.ID(conversation: id, seq: seq), root: root, replies: replies,
            isFollowing: status?.isFollowing ?? false, readSeq: readSeq, unread: isRead ? 0 : status?.unread ?? 0,
            mentions: isRead ? 0 : status?.mentions ?? 0)
    }

    func view(_ replies: RepliesRecord?) -> ChatReplies? {
        guard let replies, replies.count > 0 else { return nil }
        return ChatReplies(
            count: Int(clamping: replies.count), lastSeq: replies.lastSeq,
            lastAt: Date(timeIntervalSince1970: replies.lastAt), users: replies.users.map(person))
    }
}
