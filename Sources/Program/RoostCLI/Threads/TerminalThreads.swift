internal import Foundation
internal import NIOCore
internal import RoostClient
internal import RoostModel

extension TerminalLine {
    /// Parses `/thread`, `/threads`, `/follow` or `/unfollow`. The `seq` is 0 if the line names no message.
    static func aboutThreads(_ command: Substring, seq: UInt64, rest: String, hasArguments: Bool) -> TerminalLine {
        switch command {
        case "/threads": hasArguments ? .mistake("type /threads") : .threads
        case "/thread" where seq == 0: .mistake("type /thread 12, or /thread 12 TEXT")
        case "/thread": rest.isEmpty ? .thread(seq) : .threadReply(rest, root: seq)
        default: seq > 0 && rest.isEmpty ? .follow(seq, command == "/follow") : .mistake("type \(command) 12")
        }
    }
}

extension MessagePrinter {
    /// Says in which thread a message is, what it quotes, and how many replies it has.
    static func place(of details: MessageDetails) -> [String] {
        var notes: [String] = []
        if let reply = details.thread {
            notes.append("in thread #\(reply.root)" + (reply.isAlsoInMain ? " and the main line" : ""))
        }
        if let seq = details.replyTo, seq != details.thread?.root { notes.append("reply to #\(seq)") }
        if let replies = details.replies { notes.append(count(replies)) }
        return notes
    }

    /// Describes a thread in one line: its first message (the root), and how many replies are unread.
    func line(_ thread: ThreadStatus<StoredMessage>) -> String {
        let elsewhere = chat == thread.conversation ? "" : " (thread #\(thread.seq) in \(thread.conversation))"
        let missing = "#\(thread.seq) can't be read" + (thread.replies.map { " [\(Self.count($0))]" } ?? "")
        let unread = thread.unread > 0 ? " (\(thread.unread) unread)" : ""
        return (thread.root.map { line(Message($0)) } ?? missing) + unread + elsewhere
    }

    private static func count(_ replies: ThreadSummary) -> String {
        replies.count == 1 ? "1 reply" : "\(replies.count) replies"
    }
}

extension SessionTerminal {
    private static let shownReplies: Int = 100
    private static let listedThreads: Int = 50

    /// Prints a thread's first message and its latest replies. If the output goes to a terminal, the replies are marked
    /// as read.
    func showThread(_ seq: UInt64, in id: ConversationID) async throws {
        let thread = try await client.thread(seq, in: id, token: token)
        let newest = try await client.history(
            of: id, in: .thread(thread.seq), size: Self.shownReplies, token: token)
        await names.load(Array(Set(newest.map(\.sender) + [thread.root?.sender].compactMap { $0 })))
        Console.out(printer.line(thread))
        if newest.count == Self.shownReplies { Console.note("these are the last \(Self.shownReplies) replies") }
        for reply in newest.reversed() { Console.out("  " + printer.line(Message(reply))) }
        if isSeen, let last = newest.first { await session.markRead(id, upTo: last.seq, in: .thread(thread.seq)) }
    }

    /// Prints the threads that the user follows. The thread with the latest reply comes last.
    func listThreads() async throws {
        let page = try await client.threads(limit: Self.listedThreads, token: token)
        await names.load(page.threads.compactMap(\.root?.sender))
        if page.threads.isEmpty { Console.note("you follow no threads") }
        if page.nextCursor != nil { Console.note("these are the latest \(Self.listedThreads) threads") }
        if page.isIncomplete { Console.note("some threads are missing, because a part of the cluster is down") }
        for thread in page.threads.reversed() { Console.out(printer.line(thread)) }
    }
}

extension Message {
    /// Converts a message from a conversation's history, keeping the fields that the terminal prints.
    init(_ stored: StoredMessage) {
        var details = MessageDetails(
            replyTo: stored.replyTo, mentions: stored.mentions.map { UserID($0) ?? .everybody },
            attachments: stored.attachments, stream: stored.stream)
        details.thread = stored.thread.map { ThreadReply(root: $0, isAlsoInMain: stored.isAlsoInMain) }
        details.replies = stored.replies
        details.poll = stored.poll
        details.preview = stored.preview
        details.call = stored.call
        details.buttons = stored.buttons
        details.agent = stored.agent
        let reactions: [ReactionCount] = stored.reactions.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            .map { ReactionCount(emoji: $0.key, count: .init(clamping: $0.value)) }
        func microseconds(_ seconds: Double) -> Int64 { Int64(exactly: (seconds * 1e6).rounded()) ?? 0 }
        self.init(
            id: stored.id, conversation: stored.conversation, seq: stored.seq, sender: stored.sender,
            originDevice: .reader, type: stored.type, content: ByteBuffer(string: Console.json(stored.content)),
            sentAt: microseconds(stored.sentAt), details: details,
            state: MessageState(
                editedAt: stored.editedAt.map(microseconds), isDeleted: stored.isDeleted, isPinned: stored.isPinned,
                reactions: reactions))
    }
}
