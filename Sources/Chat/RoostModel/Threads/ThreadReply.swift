/// The part of a message that makes it a reply in a thread.
public struct ThreadReply: Sendable, Equatable {
    /// The seq of the thread's root, which is its first message.
    public var root: UInt64
    public var isAlsoInMain: Bool
    /// The users who follow the thread because they wrote its root or are mentioned there. It is nil until a node has
    /// looked up the root.
    package var rootFollowers: [UserID]?
    /// The users whom this reply or edit newly mentions. Unlike the message's own mentions, they are kept when its text
    /// is erased.
    package var mentioned: [UserID] = []
    /// Whether the rules of peer protocol 4 apply to this reply. Under those rules more users begin to follow the
    /// thread, such as all members when the reply mentions everybody.
    package var isRevised: Bool = false
    /// Whether the rule of peer protocol 7 applies to this reply: mentioning everybody makes all members follow the
    /// thread, however many there are. Before that version, nobody did in a large conversation.
    package var reachesAll: Bool = false

    public init(root: UInt64, isAlsoInMain: Bool = false) {
        self.root = root
        self.isAlsoInMain = isAlsoInMain
    }
}

/// The summary that a thread's root shows of its replies. It covers only the replies that the viewer can read.
public struct ThreadSummary: Sendable, Equatable {
    public static let maxUsers: Int = 5

    public var count: UInt64
    public var lastSeq: UInt64
    /// When the last reply was sent, in microseconds since 1970.
    public var lastAt: Int64
    /// The senders of the latest replies, most recent first.
    public var users: [UserID]

    public init(count: UInt64, lastSeq: UInt64, lastAt: Int64, users: [UserID]) {
        self.count = count
        self.lastSeq = lastSeq
        self.lastAt = lastAt
        self.users = users
    }
}

extension ThreadReply: ExtensionValue {
    package static var tag: UInt8 { 5 }
    package var asSent: Self? { Self(root: root, isAlsoInMain: isAlsoInMain) }
    /// The whole value is kept when the message is deleted. A deleted reply stays in its thread, and replaying its log
    /// entry must produce the same followers.
    package var remnant: Self? { self }
}

extension ThreadSummary: ExtensionValue {
    package static var tag: UInt8 { 8 }
    package var asSent: Self? { nil }
}

extension Message {
    package var isInMainLine: Bool { details?.thread?.isAlsoInMain ?? true }
}

extension MessageDetails {
    public var thread: ThreadReply? {
        get { extensions[ThreadReply.self] }
        set { extensions[ThreadReply.self] = newValue }
    }

    /// The summary of the replies, if the message is the root of a thread.
    public var replies: ThreadSummary? {
        get { extensions[ThreadSummary.self] }
        set { extensions[ThreadSummary.self] = newValue }
    }
}
