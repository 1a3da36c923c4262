public import RoostModel
internal import RoostProtocol

/// Which of a conversation's messages are meant.
public enum MessageLine: Sendable, Hashable, Comparable {
    /// The main line and all threads.
    case all
    /// The messages outside threads, and the replies that were also sent to the main line.
    case main
    /// The replies to the message with this seq.
    case thread(UInt64)

    var root: UInt64? { if case .thread(let root) = self { root } else { nil } }

    /// The parameters that narrow a page of history to this line.
    var query: [(String, String?)] { [("main", self == .main ? "true" : nil), ("thread", root?.description)] }

    func has(_ message: some Threaded) -> Bool {
        switch self {
        case .all: true
        case .main: message.thread == nil || message.isAlsoInMain
        case .thread(let root): message.thread == root
        }
    }

    /// The frame that marks this line as read.
    func read(_ conversation: ConversationID, upTo seq: UInt64) -> ClientRead {
        var read = ClientRead(conversation, seq: seq)
        (read.thread, read.includesThreads) = (root, self == .all)
        return read
    }
}

/// A message that may be a reply in a thread.
protocol Threaded {
    var thread: UInt64? { get }
    var isAlsoInMain: Bool { get }
}

extension Threaded {
    var isInMain: Bool { MessageLine.main.has(self) }
}

extension Message: Threaded {
    /// The seq of its thread's root, if it is a reply. Pass it on as `thread` to answer where the message was sent.
    public var thread: UInt64? { details?.thread?.root }
    var isAlsoInMain: Bool { details?.thread?.isAlsoInMain == true }
}

extension StoredMessage: Threaded {}
extension ChatMessage: Threaded {}
extension MessageRecord: Threaded { var isAlsoInMain: Bool { alsoInMain == true } }

extension ThreadReply {
    /// Returns nil for a message of the main line alone.
    init?(_ root: UInt64?, alsoInMain: Bool) {
        guard let root else { return nil }
        self.init(root: root, isAlsoInMain: alsoInMain)
    }
}
