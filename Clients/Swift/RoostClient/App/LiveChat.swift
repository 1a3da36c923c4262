public import Foundation
public import Observation
public import RoostModel

/// An open conversation, for an app's views to observe. What the user does here is shown at once, and sent when there
/// is a connection, even after the app has restarted.
@MainActor @Observable
public final class LiveChat: Identifiable {
    public nonisolated let id: ConversationID
    public private(set) var conversation: ChatSummary
    /// The loaded messages, oldest first, followed by those that are not sent yet. Replies in threads appear among them
    /// and quote their thread's root, unless the messenger was made with `threads`.
    public private(set) var messages: [ChatMessage] = []
    /// The same messages as `messages`. If the messenger was made with `events`, events such as somebody joining stand
    /// between them.
    public private(set) var timeline: [ChatEntry] = []
    public private(set) var hasOlder = true
    /// Whether there are newer messages than the loaded ones. This is true only after `jump(to:)`.
    public private(set) var hasNewer = false

    /// The first message that was unread when the chat was opened. An app can draw a divider above it.
    public var firstUnread: ChatMessage? {
        let isSelfChat = conversation.type == .`self`
        return messages.first {
            $0.canBeUnread(inSelfChat: isSelfChat) && $0.seq ?? 0 > unread.after && $0.seq ?? 0 <= unread.upTo
        }
    }

    private let unread: (after: UInt64, upTo: UInt64)
    /// The messenger also holds this chat, and `close` breaks that reference cycle.
    let messenger: Messenger
    let history: HistoryLoader
    /// The open threads, by the seq of their root.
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

    /// Call this once for each `Messenger.open`. After the last call, the chat and its threads are not updated any
    /// more.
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

    /// Sends a text, and returns the id under which it appears in `messages`. The message's `delivery` tells what
    /// becomes of it.
    /// - Parameters:
    ///   - thread: the seq of the message in whose thread the new message is a reply.
    ///   - poll: a poll whose question is the text.
    /// - Throws: `overloaded` if too much is waiting to be sent, or an error that says what is wrong with the message.
    @discardableResult
    public func send(
        _ text: String, replyTo: ChatMessage? = nil, mentions: [UserID] = [], files: [OutgoingFile] = [],
        thread: UInt64? = nil, alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) throws(RoostError) -> ChatMessage.ID {
        try send(
            content: .string(text), type: "text", replyTo: replyTo, mentions: mentions, files: files, thread: thread,
            alsoInMain: alsoInMain, poll: poll, preview: preview)
    }

    /// Sends a message with any JSON content, and returns the id under which it appears in `messages`.
    /// - Parameter ttl: the seconds after which the message disappears. The default is the conversation's `ttl`.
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

    /// Sends a copy of a message from any conversation to this conversation. No file is uploaded again.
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

    /// Returns how long the conversation's slow mode still holds back the messages that are `sending`, or nil if it
    /// does not.
    public func slowModeWait() async -> Duration? { await messenger.link.session?.slowModeWait(in: id) }

    /// Tries again to send a message that has failed.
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

    /// Edits a message. A message that is not sent yet is sent with the new text, and a message that has failed still
    /// needs a `retry`.
    /// - Parameter mentions: the new mentions, or nil to keep those of the message.
    public func edit(_ message: ChatMessage, to text: String, mentions: [UserID]? = nil) throws(RoostError) {
        try change(message, "edit") {
            $0.type = message.type
            $0.content = .string(text)
            $0.mentions = mentions.map(Self.spelt)
        }
    }

    /// Deletes a message for everybody. A message that is not sent yet is never sent. If a node may have it already, it
    /// is deleted there as soon as there is a connection.
    public func delete(_ message: ChatMessage) throws(RoostError) { try change(message, "delete") { _ in } }

    /// Adds the user's reaction, or removes it if the user has already reacted with this emoji.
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
        fill(&operation)
        guard operation.seq == nil else { return try messenger.perform(operation) }
        let target = messenger.state.pendingRecord(message.id.message)
        guard let target, target.refusal == nil || op == "edit" || op == "delete" else { throw ChatState.notSent }
        try messenger.perform(operation, target: target.operation.id)
    }

    /// Returns the current seq of a message. The app may hold a copy from before the message was accepted, or from
    /// before the cluster was restored.
    func seq(of message: ChatMessage) -> UInt64? {
        if let seq = message.seq, !messenger.state.heldAtRestore.contains(message.id.message) { return seq }
        let loaded = messenger.state.timelines[message.conversation]?.all ?? []
        return loaded.last { $0.id == message.id.message && $0.sender == message.id.sender }?.seq
    }

    /// Returns the root of the thread for a reply to `seq`. Threads are not nested, so a reply to a reply goes into the
    /// same thread.
    private func knownRoot(of seq: UInt64) -> UInt64 { messenger.state.timelines[id]?.lookUp(seq)?.thread ?? seq }

    private static func spelt(_ users: [UserID]) -> [String] { users.map { $0 == .everybody ? "all" : "\($0)" } }

    // MARK: Streamed answers

    /// Sends a message that readers see growing piece by piece, as `RoostSession.stream` does. The messenger must be
    /// resumed, and `suspend` cuts the message off.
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

    /// Marks the messages up to `message` as read, or all messages if it is nil.
    ///
    /// Call this whenever what the user sees changes. The read mark stays before a streamed answer that is still being
    /// written, so the finished answer is unread unless this is called again.
    /// - Parameter includingThreads: whether to mark the replies in all threads too, and not only the messages outside
    ///   threads.
    public func markRead(upTo message: ChatMessage? = nil, includingThreads: Bool = false) async {
        if let message, message.seq != nil, seq(of: message) == nil { return }
        await messenger.markRead(id, upTo: message?.seq, includingThreads: includingThreads)
    }

    /// Tells the other members that the user is typing. Call this for each change of the draft.
    public func keystroke() async {
        if let typedAt, .now < typedAt + .seconds(4) { return }
        typedAt = .now
        await messenger.link.session?.signalTyping(in: id)
    }

    // MARK: The user's own settings and deletions, which need a connection

    /// Changes the user's own settings for this conversation. Nil leaves a setting as it is.
    /// - Parameter mutedUntil: when the muting ends. A past date unmutes the conversation.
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
        // The user's own reply in a thread may be loaded before the conversation's `lastSeq` includes it.
        let loaded: UInt64 = messenger.state.timelines[id]?.all.map(\.seq).max() ?? 0
        let last = max(loaded, messenger.state.conversations[id]?.lastSeq ?? 0)
        try await set(["cleared_to": .integer(Int64(clamping: last))])
    }

    public func deleteForMe(_ message: ChatMessage) async throws(RoostError) {
        guard let seq = seq(of: message) else { return await discard(message) }
        try await messenger.call { client, token throws(RoostError) in
            try await client.deleteForMe(seq, in: message.conversation, token: token)
        }
        // With the highest possible revision, no copy that arrives later can show the message again.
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
