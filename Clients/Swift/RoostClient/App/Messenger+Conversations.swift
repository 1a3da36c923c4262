internal import Foundation
public import RoostModel
internal import RoostProtocol

/// Opens conversations, and fetches over HTTP whatever the WebSocket session does not deliver about them.
extension Messenger {
    /// Shows what is stored of a conversation, and loads the rest in the background. All who open the conversation get
    /// the same chat, which is kept up to date until each of them has called `close`.
    /// - Throws: only if the conversation is neither on the device nor available from a node, if it is deleted, or if
    ///   the user signs out meanwhile.
    public func open(_ id: ConversationID) async throws(RoostError) -> LiveChat {
        if isHidden { _ = try await token() }
        if state.conversations[id] == nil { try await fetch(id) }
        if let chat = chats[id] {
            chat.openCount.open()
            return chat
        }
        guard let summary = state.summary(of: id), !summary.isDeleted else {
            throw RoostError(.unknownConversation, "the user is not in it")
        }
        let chat = LiveChat(summary, messenger: self)
        chats[id] = chat
        chat.openCount.beginOpening()
        await chat.history.begin(with: Timeline(state.line))
        if chats[id] === chat { await link.session?.focus(on: id) }
        chat.openCount.finishOpening()
        guard chats[id] === chat else { throw RoostError(.closed, "the user has signed out") }
        change { $0.effects.memberNews.insert(id) }
        return chat
    }

    /// Opens the direct conversation with a user, who is given by username or id. The conversation is created if
    /// necessary.
    public func open(with user: String) async throws(RoostError) -> LiveChat {
        let known = UserID(user) ?? state.people.values.first { $0.username == user }?.id
        if let id = known.map({ ConversationID(direct: state.me, $0) }), state.conversations[id] != nil {
            return try await open(id)
        }
        let me = state.me
        let made = try await call { client, token throws(RoostError) in
            var other = known
            if other == nil { other = try await client.user(named: user, token: token).userID }
            let others = [other].compactMap { $0 }.filter { $0 != me }
            return try await client.createConversation(
                type: others.isEmpty ? .`self` : .direct, users: others, token: token)
        }
        return try await open(made.id)
    }

    /// Marks the messages up to `seq` as read, or all messages if it is nil. This works like `LiveChat.markRead`, but
    /// the conversation need not be open.
    public func markRead(_ id: ConversationID, upTo seq: UInt64? = nil, includingThreads: Bool = false) async {
        if let mark = change({ $0.see(id, upTo: seq) }) { await link.session?.markRead(id, upTo: mark, in: state.line) }
        guard let known = state.conversations[id] else { return }
        // If the app shows threads' replies among the other messages, such replies may be unread although the
        // conversation's read mark has passed them. Threads have marks of their own.
        guard includingThreads || !state.hasThreads && known.threadUnread ?? 0 > 0 else { return }
        let all = WaitingMark(root: nil, seq: min(seq ?? known.lastSeq, includingThreads ? .max : known.shownReadSeq))
        if let read = change({ $0.keep(all, in: id) }) { await link.session?.write(read) }
    }

    /// Blocks or unblocks a user. A blocked user's direct messages do not arrive any more, and they cannot add this
    /// user to groups.
    public func block(_ user: UserID, _ isBlocked: Bool = true) async throws(RoostError) {
        try await call { client, token throws(RoostError) in
            try await isBlocked ? client.block(user, token: token) : client.unblock(user, token: token)
        }
        try await loadBlocked()
    }

    func loadBlocked() async throws(RoostError) {
        link.blocksAsked += 1
        let number = link.blocksAsked
        let users: [PersonRecord] = try await get("blocks")
        keepBlocked(Set(users.map(\.id)), ofRequest: number)
    }

    func keepBlocked(_ users: Set<UserID>, ofRequest number: Int) {
        guard number > link.blocksAnswered else { return }
        link.blocksAnswered = number
        change { $0.receive(blocked: users) }
    }

    /// Makes an HTTP request with the user's token. The response is dropped if the user or the cluster has changed
    /// meanwhile, or if the task was cancelled.
    func call<Value>(_ body: (RoostClient, String) async throws(RoostError) -> Value) async throws(RoostError) -> Value
    {
        let before = (account.user, restores)
        let value: Value
        let used = try await token()
        do { value = try await body(client, used) } catch {
            guard before.0 == account.user else { throw error }
            if let reason = error.reason { ended(used, by: reason) }
            guard before.0 == account.user, error.code == .unauthorized, tokens.getToken != nil else { throw error }
            value = try await body(client, nextToken().token)
        }
        guard before.0 == account.user, before.1 == restores, !Task.isCancelled else {
            throw RoostError(.closed, "the call was cancelled, the user has signed out, or the cluster was restored")
        }
        return value
    }

    func get<Value: Decodable>(_ path: String, _ query: [(String, String?)] = []) async throws(RoostError) -> Value {
        try await call { client, token throws(RoostError) in try await client.get("/api/" + path, query, token) }
    }

    func fetch(_ id: ConversationID) async throws(RoostError) {
        var told: ConversationRecord
        do { told = try await get("conversations/\(id)") } catch {
            guard error.status == 403 else { throw error }
            // For a group that the user has left, nodes return the messages, but not the name.
            told = try await get("conversations/\(id)/me")
            if state.conversations[id] == nil, !told.isDeleted {
                let last: [MessageRecord] = try await get("conversations/\(id)/messages", [("size", "1")])
                told.type = "group"
                told.name = "Former group"
                told.lastMessage = last.first
                told.lastSeq = last.first?.seq ?? 0
                told.unread = 0
            }
        }
        change { $0.receive(told) }
    }

    /// Fetches a page of a conversation's history, with the oldest message first.
    func history(of id: ConversationID, _ query: [(String, String?)], in line: MessageLine = .all, size: Int = 50)
        async throws(RoostError) -> [MessageRecord]
    {
        let events = state.hasEvents && line.root == nil && !query.contains { $0.0 == "seqs" }
        let reloads = state.reloads[id]
        let page: [MessageRecord.Entry] = try await call { client, token throws(RoostError) in
            try await client.page(of: id, query + line.query + [("events", events ? "true" : nil)], size, token)
        }
        guard reloads == state.reloads[id] else { return try await history(of: id, query, in: line, size: size) }
        return change { $0.loaded(page.map(\.record), in: id) }
    }

    private func lookUp(_ users: [UserID]) async throws(RoostError) {
        for first in stride(from: 0, to: users.count, by: 100) {
            let ids = users[first...].prefix(100).map(\.description).joined(separator: ",")
            let found: [PersonRecord] = try await get("users", [("ids", ids)])
            change { for person in found { $0.learn(person) } }
        }
    }

    // MARK: What a change implies

    /// Starts the background jobs that a change of the state calls for.
    func follow(_ effects: ChatState.Effects) {
        link.toFetch.formUnion(effects.toFetch)
        link.toFetch.formUnion(effects.memberNews.filter(fetchesMembers))
        guard status == .online else { return }
        let threadNews = effects.threadNews.union(effects.toReload)
        if !threadNews.isEmpty { askAboutThreads(in: threadNews) }
        for id in link.toFetch { start(.fetch(id)) { try await $0.fetchWhileWanted(id) } }
        for id in effects.toReload.subtracting(effects.spared) { refillStore(of: id) }
        for id in effects.changed {
            for loader in chats[id]?.loaders ?? [] where loader.isIncomplete {
                start(.load(id, root: loader.root)) { _ in try await loader.complete() }
            }
        }
        guard !effects.changed.isEmpty else { return }
        if !strangers.isEmpty {
            start(.people) { messenger in
                while case let users = messenger.strangers, !users.isEmpty {
                    messenger.link.lookedUp.formUnion(users)
                    try await messenger.insist { () throws(RoostError) in try await messenger.lookUp(users) }
                }
            }
        }
        let senders = effects.changed.compactMap { state.conversations[$0]?.lastMessage?.sender }
        if !link.unwatchable.isDisjoint(with: senders) {
            link.watched = []
            link.unwatchable = []
        }
        start(.watch, after: .milliseconds(200)) { await $0.watch() }
    }

    /// Whether the device must fetch a conversation's members itself. Nodes do not send them again in a large
    /// conversation, nor to a lean session, which has asked for lists without members.
    private func fetchesMembers(of id: ConversationID) -> Bool {
        // After the cluster was restored, an open chat has no record until the list of conversations is loaded again.
        let known = state.conversations[id]
        guard chats[id] != nil, known?.hasLeft != true else { return false }
        return isLean || known?.memberCount ?? 0 > 1_024
    }

    private func fetchWhileWanted(_ id: ConversationID) async throws {
        var pause = 500
        while link.toFetch.remove(id) != nil {
            do throws(RoostError) { try await fetch(id) } catch {
                guard error.retryable, !Task.isCancelled else { throw error }
                link.toFetch.insert(id)
                guard status == .online else { return }
            }
            guard link.toFetch.contains(id) else { return }
            // The request has failed, or the conversation has changed again while the request was under way.
            pause = min(2 * pause, 4_000)
            try await Task.sleep(for: .milliseconds(Int.random(in: 0...pause)))
        }
    }

    /// The users on display whose profiles are unknown or may be out of date, and have not been looked up yet.
    private var strangers: [UserID] {
        let open = chats.keys.flatMap { id in
            let members = state.conversations[id]?.members ?? []
            let loaded = state.timelines[id]?.all ?? []
            return members.map(\.id) + loaded.flatMap(\.people) + loaded.compactMap(\.event).flatMap(\.subjects)
        }
        let listed: [UserID] = threadLists.flatMap(\.records).flatMap { $0.root?.people ?? $0.replies?.users ?? [] }
        var all = Set(open + listed + state.conversations.values.compactMap(\.lastMessage?.sender) + [state.me])
        // The delivery status of the user's last message ignores disabled members. Such a member may have been enabled
        // while this device was away, so their profile is checked too.
        for known in state.conversations.values where known.lastMessage?.sender == state.me {
            for member in known.members ?? [] where state.people[member.id]?.disabled == true { all.insert(member.id) }
        }
        return all.filter { state.people[$0] == nil || link.doubtedPeople.contains($0) }
            .filter { $0 != .everybody && !link.lookedUp.contains($0) }.sorted()
    }

    /// Subscribes to the presence of `usersToWatch`. This loops because the users may change while the session takes
    /// the list, and no second job starts while this one runs.
    func watch() async {
        while !Task.isCancelled, case let users = usersToWatch, users != link.watched {
            link.watched = users
            await link.session?.watch(users)
        }
    }

    private var usersToWatch: [UserID] {
        let shown = conversations.filter { chats[$0.id] != nil }.flatMap(\.members).map(\.id)
        var seen: Set = [state.me]
        return (shown + conversations.compactMap(\.peer?.id)).filter { seen.insert($0).inserted }.prefix(500).sorted()
    }
}
