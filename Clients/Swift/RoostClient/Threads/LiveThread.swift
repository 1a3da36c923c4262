public import Observation
public import RoostModel
internal import RoostProtocol

/// An open thread, for an app's views to observe. Edit, delete and react to its messages through `chat`.
@MainActor @Observable
public final class LiveThread: Identifiable {
    public nonisolated let id: ChatThread.ID
    public let chat: LiveChat
    /// The root, the counts, and whether the user follows the thread.
    public private(set) var summary: ChatThread
    /// The replies, oldest first, with those that are not sent yet at the end.
    public private(set) var messages: [ChatMessage] = []
    public private(set) var hasOlder: Bool = true
    /// Whether there are newer replies than the loaded ones. This is true only after `jump(to:)`.
    public private(set) var hasNewer: Bool = false

    let history: HistoryLoader
    @ObservationIgnored fileprivate var openCount = OpenCount()
    /// Counts the requests about the thread, so that a late response does not replace a newer one.
    @ObservationIgnored private var requests: Int = 0
    /// The id of the root, as it was first shown.
    @ObservationIgnored private var rootID: MessageID?
    private var messenger: Messenger { chat.messenger }

    init(_ root: UInt64, in chat: LiveChat) {
        id = ChatThread.ID(conversation: chat.id, seq: root)
        self.chat = chat
        summary = chat.messenger.state.thread(root, in: chat.id)
        history = HistoryLoader(chat.id, root: root, messenger: chat.messenger)
    }

    /// Whether the thread's seq still belongs to its root. After the cluster was restored from a backup, the seq may
    /// belong to another message. Replies are then sent as plain messages.
    private func hasRoot(in state: ChatState) -> Bool {
        guard let rootID, state.heldAtRestore.contains(rootID) else { return true }
        return state.timelines[chat.id]?.lookUp(id.seq)?.id == rootID
    }

    func show(_ state: ChatState) {
        rootID = rootID ?? state.timelines[chat.id]?.lookUp(id.seq)?.id
        guard hasRoot(in: state) else { return messages = [] }
        summary = state.thread(id.seq, in: chat.id)
        messages = state.entries(in: chat.id, thread: id.seq).compactMap(\.message)
        hasOlder = state[chat.id, id.seq]?.hasOlder ?? false
        hasNewer = state[chat.id, id.seq]?.hasNewer ?? false
    }

    /// Call this once for each `LiveChat.thread`. After the last call, or when its chat has closed, the thread is not
    /// updated any more.
    public func close() {
        openCount.close()
        guard openCount.isUnused, chat.threads[id.seq] === self else { return }
        chat.threads[id.seq] = nil
        messenger.state[chat.id, id.seq] = nil
    }

    public func loadOlder() async throws(RoostError) { try await history.loadOlder() }
    public func loadNewer() async throws(RoostError) { try await history.loadNewer() }
    /// Replaces the loaded replies with those around `seq`.
    public func jump(to seq: UInt64) async throws(RoostError) { try await history.jump(to: seq) }
    public func jumpToLatest() async throws(RoostError) { try await history.jumpToLatest() }

    /// Sends a reply. For other content and streamed answers, pass `id.seq` as `thread` to the chat's methods.
    @discardableResult
    public func send(
        _ text: String, replyTo: ChatMessage? = nil, mentions: [UserID] = [], files: [OutgoingFile] = [],
        alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) throws(RoostError) -> ChatMessage.ID {
        try chat.send(
            text, replyTo: replyTo, mentions: mentions, files: files,
            thread: hasRoot(in: messenger.state) ? id.seq : nil, alsoInMain: alsoInMain,
            poll: poll, preview: preview)
    }

    /// Marks the thread as read up to this reply, or entirely if `message` is nil. The read mark of the messages
    /// outside threads does not move.
    public func markRead(upTo message: ChatMessage? = nil) async {
        guard hasRoot(in: messenger.state) else { return }
        let read = messenger.change { $0.see(thread: id.seq, in: chat.id, upTo: message?.seq) }
        if let read { await messenger.link.session?.write(read) }
    }

    /// Follows or unfollows the thread. Followers are notified of its replies, which count as unread for them. This
    /// needs a connection.
    public func follow(_ isFollowing: Bool = true) async throws(RoostError) { try await ask(following: isFollowing) }

    /// Fetches the thread's status from a node.
    /// - Parameter following: whether the user follows the thread from now on, or nil to leave that unchanged.
    func ask(following: Bool? = nil) async throws(RoostError) {
        requests += 1
        let request = requests
        let told: ThreadRecord = try await messenger.call { client, token throws(RoostError) in
            try await client.threadStatus(id.seq, in: chat.id, following: following, token)
        }
        // If the user cannot read the root, its seq does not show another message either. So the root's id is
        // forgotten, and the thread stays usable after a restore.
        if told.root == nil, request == requests { rootID = nil }
        messenger.change {
            if request == requests { $0.receive(told) } else { $0.effects.threadNews.insert(chat.id) }
        }
    }
}

extension LiveChat {
    /// Opens the thread that a message begins or is in. The thread shows what is stored, and loads the rest in the
    /// background. All who open it get the same object, and each of them must close it.
    /// - Throws: `unknown_message`. If the message is not loaded, it also throws when no node can be asked about it.
    public func thread(_ seq: UInt64) async throws(RoostError) -> LiveThread {
        let root: UInt64 = try await root(of: seq)
        guard let loaded = messenger.state.timelines[id], messenger.chats[id] === self else {
            throw RoostError(.closed, "the chat is closed")
        }
        if let open = threads[root] {
            open.openCount.open()
            return open
        }
        let thread = LiveThread(root, in: self)
        threads[root] = thread
        var timeline = Timeline(.thread(root))
        if let known = loaded.lookUp(root) { timeline.quoted[root] = known }
        thread.openCount.beginOpening()
        await thread.history.begin(with: timeline)
        thread.openCount.finishOpening()
        guard threads[root] === thread else { throw RoostError(.closed, "the chat is closed") }
        messenger.change { $0.effects.threadNews.insert(id) }
        return thread
    }

    private func root(of seq: UInt64) async throws(RoostError) -> UInt64 {
        if threads[seq] != nil { return seq }
        if let known = messenger.state.timelines[id]?.lookUp(seq) { return known.thread ?? seq }
        return try await messenger.call { client, token throws(RoostError) in
            try await client.thread(seq, in: id, token: token).seq
        }
    }
}
