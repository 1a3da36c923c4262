public import Foundation
public import Observation
public import RoostModel

/// An open conversation, for an app's views to observe. What the user does here is shown at once, and sent when there is
/// a connection, also after a restart.
@MainActor @Observable
public final class LiveChat: Identifiable {
    public nonisolated let id: ConversationID
    public private(set) var conversation: ChatSummary
    /// Oldest first, with those that are not sent yet at the end. Replies in threads are among them as quotes, unless the
    /// messenger was made with `threads`.
    public private(set) var messages: [ChatMessage] = []
    /// The same, with who joined or changed what between them, if the messenger was made with `events`.
    public private(set) var timeline: [ChatEntry] = []
    public private(set) var hasOlder = true
    /// Only after `jump(to:)`.
    public private(set) var hasNewer = false

    /// The first message that was unread when the chat was opened, for a line above it.
    public var firstUnread: ChatMessage? {
        let isSelfChat = conversation.type == .`self`
        return messages.first {
            $0.canBeUnread(inSelfChat: isSelfChat) && $0.seq ?? 0 > unread.after && $0.seq ?? 0 <= unread.upTo
        }
    }

    private let unread: (after: UInt64, upTo: UInt64)
    /// It holds this chat too, until `close`.
    let messenger: Messenger
    let history: HistoryLoader
    /// The open threads, by root.
    @ObservationIgnored var threads: [UInt64: LiveThread] = [:]
    @ObservationIgnored var openCount = OpenCount()
    @ObservationIgnored private var typedAt: ContinuousClock.Instant?

    init(_ conversation: ChatSummary, messenger: Messenger) {
        id = conversation.id
        self.conversation = conversation
        self.messenger = messenger
        unread = (conversation.readSeq, messenger.state.conversations[conversation.id]?.lastSeq ?? 0)
        history = HistoryLoader(conversation.id, messenger: messenger)
    }

    func show(_ state: ChatState, summary: ChatSummary?) {
        if let summary { conversation = summary }
        timeline = state.entries(in: id)
        messages = timeline.compactMap(\.message)
        hasOlder = state.timelines[id]?.hasOlder ?? false
        hasNewer = state.timelines[id]?.hasNewer ?? false
        for thread in threads.values { thread.show(state) }
    }

    /// Call it once for each `open`. After the last call, the chat and its threads are not updated any more.
    public func close() {
        openCount.close()
        if openCount.isUnused { end() }
    }

    /// Closes the chat for all who have opened it.
    func end() {
        guard messenger.chats[id] === self else { return }
        messenger.chats[id] = nil
        messenger.state.timelines[id] = nil
        threads = [:]
    }

    // MARK: Writing

    /// Returns the id of the message in `messages`, whose `delivery` tells what becomes of it.
    /// - Parameters:
    ///   - thread: the seq of the message in whose thread it is a reply.
    ///   - poll: the text is its question. Like a reply, it fails with `unsupported` at a node before version 1.2.
    /// - Throws: `overloaded` if too much is waiting, or what is wrong with the message.
    @discardableResult
    public func send(
        _ text: String, replyTo: ChatMessage? = nil, mentions: [UserID] = [], files: [OutgoingFile] = [],
        thread: UInt64? = nil, alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) throws(RoostError) -> ChatMessage.ID {
        try send(
            content: .string(text), type: "text", replyTo: replyTo, mentions: mentions, files: files, thread: thread,
            alsoInMain: alsoInMain, poll: poll, preview: preview)
    }

    /// - Parameter ttl: seconds after which it disappears. The default is the conversation's `ttl`.
    @discardableResult
    public func send(
        content: JSONValue, type: String, replyTo: ChatMessage? = nil, mentions: [UserID] = [],
        files: [OutgoingFile] = [], meta: JSONValue? = nil, ttl: UInt32? = nil, isSilent: Bool = false,
        thread: UInt64? = nil, alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) throws(RoostError) -> ChatMessage.ID {
        let operation = OperationRecord(
            op: "send", conversation: id, type: type, content: content, replyTo: replyTo.flatMap(seq),
            mentions: mentions.isEmpty ? nil : Self.spelt(mentions), meta: meta, ttl: ttl,
            silent: isSilent ? true : nil,
            thread: thread.map(knownRoot), alsoInMain: alsoInMain && thread != nil ? true : nil,
            poll: poll.map(PollRecord.init(asking:)),
            preview: preview
        ).written(under: conversation.ttl)
        try messenger.perform(operation, files: files, target: operation.replyTo == nil ? replyTo?.id.message : nil)
        typedAt = nil
        return ChatMessage.ID(sender: messenger.state.me, message: operation.id)
    }

    /// Sends a copy of a message of any conversation here. No file is uploaded again.
    public func forward(_ message: ChatMessage) throws(RoostError) {
        guard seq(of: message) != nil, !message.isDeleted else {
            throw RoostError(.unknownMessage, "the message is deleted, or not sent yet")
        }
        try messenger.perform(
            OperationRecord(
                op: "send", conversation: id, type: message.type, content: message.content,
                attachments: message.attachments, forwarded: true, poll: message.poll.map(PollRecord.init(asking:)),
                preview: message.preview
            ).written(under: conversation.ttl))
    }

    /// How long slow mode still holds back the messages that are `sending`, if it does.
    public func slowModeWait() async -> Duration? { await messenger.link.session?.slowModeWait(in: id) }

    /// Sends a message that has failed again.
    public func retry(_ message: ChatMessage) {
        guard var record = messenger.state.pendingRecord(message.id.message), record.refusal != nil else { return }
        record.refusal = nil
        record.isUnsent = true
        messenger.change { $0.keep(record) }
    }

    /// Deletes a message if it has failed or is still being sent.
    public func discard(_ message: ChatMessage) async {
        if seq(of: message) == nil { try? delete(message) }
    }

    /// A message that is not sent yet is sent as edited, and one that has failed needs a `retry`.
    /// - Parameter mentions: nil keeps those of the message.
    public func edit(_ message: ChatMessage, to text: String, mentions: [UserID]? = nil) throws(RoostError) {
        try change(message, "edit") {
            ($0.type, $0.content, $0.mentions) = (message.type, .string(text), mentions.map(Self.spelt))
        }
    }

    /// For everybody. A message that is not sent yet never is. If a node may have it already, it is deleted there as soon
    /// as there is a connection.
    public func delete(_ message: ChatMessage) throws(RoostError) { try change(message, "delete") { _ in } }

    /// Adds the user's reaction, or takes it back if it is there.
    public func react(to message: ChatMessage, with emoji: String) throws(RoostError) {
        let shown: [ChatMessage] =
            messages + threads.values.flatMap { $0.messages + [$0.summary.root].compactMap { $0 } }
        let mine = (shown.first { $0.id == message.id } ?? message).reactions.filter(\.isMine).map(\.emoji)
        let emoji = Emoji.qualified(emoji)
        try change(message, "react") { $0.emoji = mine.contains(emoji) ? mine.filter { $0 != emoji } : mine + [emoji] }
    }

    public func pin(_ message: ChatMessage, _ isPinned: Bool = true) throws(RoostError) {
        try change(message, "pin") { $0.pinned = isPinned }
    }

    func change(_ message: ChatMessage, _ op: String, _ fill: (inout OperationRecord) -> Void)
        throws(RoostError)
    {
        guard !message.isDeleted else { throw RoostError(.unknownMessage, "the message is deleted") }
        var operation = OperationRecord(op: op, conversation: message.conversation, seq: seq(of: message))
        (operation.thread, operation.alsoInMain) = (message.thread, message.isAlsoInMain ? true : nil)
        fill(&operation)
        guard operation.seq == nil else { return try messenger.perform(operation) }
        let target: PendingRecord? = messenger.state.pendingRecord(message.id.message)
        guard let target, target.refusal == nil || op == "edit" || op == "delete" else { throw ChatState.notSent }
        try messenger.perform(operation, target: target.operation.id)
    }

    /// The app may hold a copy from before the message was accepted.
    func seq(of message: ChatMessage) -> UInt64? {
        if let seq = message.seq, !messenger.state.heldAtRestore.contains(message.id.message) { return seq }
        let loaded: [MessageRecord] = messenger.state.timelines[message.conversation]?.all ?? []
        return loaded.last { $0.id == message.id.message && $0.sender == message.id.sender }?.seq
    }

    /// Threads are not nested, so a reply to a reply goes into the thread of that one.
    private func knownRoot(of seq: UInt64) -> UInt64 { messenger.state.timelines[id]?.lookUp(seq)?.thread ?? seq }

    private static func spelt(_ users: [UserID]) -> [String] { users.map { $0 == .everybody ? "all" : "\($0)" } }

    // MARK: Streamed answers

    /// As `RoostSession.stream`. It needs a messenger that is resumed, and `suspend` cuts it off.
    @discardableResult
    public func stream<Pieces: AsyncSequence & Sendable>(
        _ pieces: Pieces, type: String = "text", replyTo: ChatMessage? = nil, thread: UInt64? = nil,
        alsoInMain: Bool = false, mayBeStopped: Bool = true
    ) async throws -> StreamedAnswer where Pieces.Element == String {
        try await messenger.session()
            .stream(
                pieces, to: .conversation(id), type: type, replyTo: replyTo.flatMap(seq), thread: thread.map(knownRoot),
                alsoInMain: alsoInMain, mayBeStopped: mayBeStopped)
    }

    /// Asks the sender of a message whose `stream` is `open` to end it.
    public func stop(_ message: ChatMessage) async {
        if let seq = seq(of: message) { await messenger.link.session?.stop(seq, in: message.conversation) }
    }

    // MARK: Signals

    /// Up to this message, or all. Call it whenever what the user sees changes: the mark stays before an answer that is
    /// still being written, so that its end is unread unless this is called again.
    /// - Parameter includingThreads: marks the replies in all threads too, and not only the main line.
    public func markRead(upTo message: ChatMessage? = nil, includingThreads: Bool = false) async {
        if let message, message.seq != nil, seq(of: message) == nil { return }
        await messenger.markRead(id, upTo: message?.seq, includingThreads: includingThreads)
    }

    /// Call it for each change of the draft, and others see that the user is typing.
    public func keystroke() async {
        if let typedAt, .now < typedAt + .seconds(4) { return }
        typedAt = .now
        await messenger.link.session?.signalTyping(in: id)
    }

    // MARK: The user's own view of it. These need a connection.

    /// - Parameter mutedUntil: a past date unmutes it.
    public func changeSettings(mutedUntil: Date? = nil, isArchived: Bool? = nil, isPinned: Bool? = nil)
        async throws(RoostError)
    {
        let until = mutedUntil.map { min(max(0, $0.timeIntervalSince1970), 4_102_444_800) }
        try await set([
            "muted_until": until.map(JSONValue.number), "archived": isArchived.map(JSONValue.bool),
            "pinned": isPinned.map(JSONValue.bool),
        ])
    }

    /// Removes all messages so far from the user's devices, for good.
    public func clear() async throws(RoostError) {
        // The user's own reply is loaded before a node has counted it.
        let loaded: UInt64 = messenger.state.timelines[id]?.all.map(\.seq).max() ?? 0
        let last: UInt64 = max(loaded, messenger.state.conversations[id]?.lastSeq ?? 0)
        try await set(["cleared_to": .integer(Int64(clamping: last))])
    }

    public func deleteForMe(_ message: ChatMessage) async throws(RoostError) {
        guard let seq = seq(of: message) else { return await discard(message) }
        try await messenger.call { client, token throws(RoostError) in
            try await client.deleteForMe(seq, in: message.conversation, token: token)
        }
        // No later copy shows the message again.
        let hidden = MessageRecord(hiddenAt: MessagePlace(message.conversation, seq), revision: Message.seqs.upperBound)
        messenger.change { $0.receive(copy: hidden) }
    }

    private func set(_ fields: [String: JSONValue?]) async throws(RoostError) {
        let told: ConversationRecord = try await messenger.call { client, token throws(RoostError) in
            try await client.submit("PUT", "/api/conversations/\(id)/me", fields, token).decoded()
        }
        messenger.change { $0.receive(told) }
    }
}
