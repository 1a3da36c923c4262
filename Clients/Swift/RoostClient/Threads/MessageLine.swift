public import RoostModel
internal import RoostProtocol

/// Selects a part of a conversation's messages: all of them, the main line, or one thread.
public enum MessageLine: Sendable, Hashable, Comparable {
    /// The main line and all threads.
    case all
    /// The main line: the messages outside threads, and the replies that their sender has also posted outside their
    /// thread.
    case main
    /// The replies to the message with this seq.
    case thread(UInt64)

    var root: UInt64? { if case .thread(let root) = self { root } else { nil } }

    /// The query parameters that narrow a page of history to this line.
    var query: [(String, String?)] { [("main", self == .main ? "true" : nil), ("thread", root?.description)] }

    func has(_ message: some Threaded) -> Bool {
        switch self {
        case .all: true
        case .main: message.thread == nil || message.isAlsoInMain
        case .thread(let root): message.thread == root
        }
    }

    /// Returns the frame that marks this line as read up to `seq`.
    func read(_ conversation: ConversationID, upTo seq: UInt64) -> ClientRead {
        var read = ClientRead(conversation, seq: seq)
        read.thread = root
        read.includesThreads = self == .all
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
    /// The seq of the thread's root, if the message is a reply in a thread. Pass this as `thread` when sending, to
    /// reply in the same place.
    public var thread: UInt64? { details?.thread?.root }
    var isAlsoInMain: Bool { details?.thread?.isAlsoInMain == true }
}

extension StoredMessage: Threaded {}
extension ChatMessage: Threaded {}
extension MessageRecord: Threaded { var isAlsoInMain: Bool { alsoInMain == true } }

extension ThreadReply {
    /// Returns nil if there is no root, which means that the message is not in a thread.
    init?(_ root: UInt64?, alsoInMain: Bool) {
        guard let root else { return nil }
        self.init(root: root, isAlsoInMain: alsoInMain)
    }
}
