/// Makes a message a reply in a thread.
public struct ThreadReply: Sendable, Equatable {
    /// The seq of the thread's first message.
    public var root: UInt64
    public var isAlsoInMain: Bool
    /// Who follows the thread because of its root. It is nil until a node has looked the root up.
    package var rootFollowers: [UserID]?
    /// The users whom this reply or edit newly mentions. Unlike the message's mentions, they are kept without its text.
    package var mentioned: [UserID] = []
    /// Whether it is applied by the rules of peer protocol 4, under which more users follow because of it.
    package var isRevised: Bool = false

    public init(root: UInt64, isAlsoInMain: Bool = false) {
        self.root = root
        self.isAlsoInMain = isAlsoInMain
    }
}

/// What the root of a thread shows of the replies that its reader can read.
public struct ThreadSummary: Sendable, Equatable {
    public static let maxUsers: Int = 5

    public var count: UInt64
    public var lastSeq: UInt64
    /// When the last reply was sent, in microseconds since 1970.
    public var lastAt: Int64
    /// The latest senders, latest first.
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
    /// A deleted reply stays in its thread, and its entry must make the same followers when it is replayed.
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

    /// Set if the message is the root of a thread.
    public var replies: ThreadSummary? {
        get { extensions[ThreadSummary.self] }
        set { extensions[ThreadSummary.self] = newValue }
    }
}
