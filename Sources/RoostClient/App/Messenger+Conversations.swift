internal import Foundation
public import RoostModel
internal import RoostProtocol

/// Conversations, and all about them that a session does not tell.
extension Messenger {
    /// Shows what is stored of a conversation, and loads the rest in the background. It is kept up to date until `close`.
    /// - Throws: only if the device does not know the conversation, and no node tells it.
    public func open(_ id: ConversationID) async throws(RoostError) -> LiveChat {
        if state.conversations[id] == nil { try await fetch(id) }
        if let chat = chats[id] { return chat }
        guard let summary = state.summary(of: id) else {
            throw RoostError(.unknownConversation, "the user is not in it")
        }
        let chat = LiveChat(summary, messenger: self)
        chats[id] = chat
        await chat.history.begin(with: Timeline(state.hasThreads ? .main : .all))
        guard chats[id] === chat else { return chat }
        await link.session?.focus(on: id)
        return chat
    }

    /// Opens the direct conversation with a user, by username or id. It is made if need be.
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

    /// As `LiveChat.markRead`, for a conversation that need not be open.
    public func markRead(_ id: ConversationID, upTo seq: UInt64? = nil, includingThreads: Bool = false) async {
        let all: WaitingMark = WaitingMark(root: nil, seq: seq ?? state.conversations[id]?.lastSeq ?? 0)
        if let mark = change({ $0.see(id, upTo: seq) }) { await link.session?.markRead(id, upTo: mark) }
        if includingThreads, let read = change({ $0.keep(all, in: id) }) { await link.session?.write(read) }
    }

    /// Their direct messages do not arrive any more, and they cannot add the user to groups.
    public func block(_ user: UserID, _ isBlocked: Bool = true) async throws(RoostError) {
        try await call { client, token throws(RoostError) in
            try await isBlocked ? client.block(user, token: token) : client.unblock(user, token: token)
        }
        try await loadBlocked()
    }

    func loadBlocked() async throws(RoostError) {
        link.blocksAsked += 1
        let number: Int = link.blocksAsked
        let users: [PersonRecord] = try await get("blocks")
        guard number > link.blocksAnswered else { return }
        link.blocksAnswered = number
        let hasChanged: Bool = link.blocksHaveChanged
        if number == link.blocksAsked { link.blocksHaveChanged = false }
        change { $0.receive(blocked: Set(users.map(\.id)), hasChanged: hasChanged) }
    }

    /// Calls a node. The answer is dropped if it is of no use any more.
    func call<Value>(_ body: (RoostClient, String) async throws(RoostError) -> Value) async throws(RoostError) -> Value
    {
        let before = (account.user, account.cluster)
        let value: Value
        do { value = try await body(client, token()) } catch {
            guard error.code == .unauthorized, tokens.getToken != nil else { throw error }
            value = try await body(client, nextToken().token)
        }
        guard before.0 == account.user, before.1 == nil || before.1 == account.cluster, !Task.isCancelled else {
            throw RoostError(.closed, "the call was cancelled, the user has signed out, or the cluster was restored")
        }
        return value
    }

    func get<Value: Decodable>(_ path: String, _ query: [(String, String?)] = []) async throws(RoostError) -> Value {
        try await call { client, token throws(RoostError) in try await client.get("/api/" + path, query, token) }
    }

    func fetch(_ id: ConversationID) async throws(RoostError) {
        let asked: Int = state.heard
        var told: ConversationRecord
        do { told = try await get("conversations/\(id)") } catch {
            guard error.status == 403 else { throw error }
            // Of a group that the user has left, nodes tell the messages, but not the name.
            told = try await get("conversations/\(id)/me")
            if state.conversations[id] == nil {
                let last: [MessageRecord] = try await get("conversations/\(id)/messages", [("size", "1")])
                (told.type, told.name, told.lastMessage) = ("group", "Former group", last.first)
                (told.lastSeq, told.unread) = (last.first?.seq ?? 0, 0)
            }
        }
        await take([told], asked: asked)
    }

    func take(_ answers: [ConversationRecord], asked: Int) async {
        change { for told in answers { $0.receive(answer: told, asked: asked) } }
        for told in answers where told.type != nil && !told.hasLeft {
            // The user has read it without a connection.
            guard let read = state.conversations[told.id]?.readSeq, read > told.readSeq else { continue }
            await link.session?.markRead(told.id, upTo: read)
        }
    }

    /// Oldest first.
    func history(of id: ConversationID, _ query: [(String, String?)], in line: MessageLine = .all, size: Int = 50)
        async throws(RoostError) -> [MessageRecord]
    {
        let events = state.hasEvents && line.root == nil && !query.contains { $0.0 == "seqs" }
        let didReadAll = state.conversations[id]?.readsAll
        let asked: Int = state.heard
        let page: [MessageRecord.Entry] = try await call { client, token throws(RoostError) in
            try await client.page(of: id, query + line.query, size, events: events, token)
        }
        // The user may read more or less than when it was asked for.
        if state.conversations[id]?.readsAll != didReadAll {
            return try await history(of: id, query, in: line, size: size)
        }
        return change { $0.loaded(page.map(\.record), in: id, asked: asked) }
    }

    private func lookUp(_ users: [UserID]) async throws(RoostError) {
        for first in stride(from: 0, to: users.count, by: 100) {
            let ids = users[first...].prefix(100).map(\.description).joined(separator: ",")
            let found: [PersonRecord] = try await get("users", [("ids", ids)])
            change { for person in found { $0.learn(person) } }
        }
    }

    // MARK: What a change implies

    func follow(_ effects: ChatState.Effects) {
        link.toFetch.formUnion(effects.toFetch)
        for loader in effects.toReload.flatMap({ chats[$0]?.loaders ?? [] }) { loader.isStale = true }
        guard status == .online else { return }
        let threadNews: Set<ConversationID> = effects.threadNews.union(effects.toReload)
        if !threadNews.isEmpty { askAboutThreads(in: threadNews) }
        for id in link.toFetch {
            // All members hear of a deletion at once.
            let delay: Duration? = state.conversations[id] == nil ? nil : .milliseconds(.random(in: 0...500))
            start(.fetch(id), after: delay) { try await $0.fetchWhileWanted(id) }
        }
        for id in effects.changed {
            for loader in chats[id]?.loaders ?? [] where loader.isIncomplete {
                start(.load(id, root: loader.root)) { _ in try await loader.complete() }
            }
            if gapEnd(in: id) != nil { start(.gap(id), after: .milliseconds(500)) { try await $0.closeGap(in: id) } }
        }
        guard !effects.changed.isEmpty else { return }
        if !strangers.isEmpty {
            start(.people) { messenger in
                while case let users = messenger.strangers, !users.isEmpty {
                    messenger.link.lookedUp.formUnion(users)
                    try await messenger.lookUp(users)
                }
            }
        }
        let senders = effects.changed.compactMap { state.conversations[$0]?.lastMessage?.sender }
        if !link.unwatchable.isDisjoint(with: senders) { (link.watched, link.unwatchable) = ([], []) }
        start(.watch, after: .milliseconds(200)) { await $0.watch() }
    }

    private func fetchWhileWanted(_ id: ConversationID) async throws {
        var pause: Int = 500
        while link.toFetch.remove(id) != nil {
            do throws(RoostError) { try await fetch(id) } catch {
                guard error.retryable, !Task.isCancelled else { throw error }
                link.toFetch.insert(id)
                guard status == .online else { return }
            }
            guard link.toFetch.contains(id) else { return }
            // The answer has failed, or has come too late.
            pause = min(2 * pause, 4_000)
            try await Task.sleep(for: .milliseconds(Int.random(in: 0...pause)))
        }
    }

    private var strangers: [UserID] {
        let open = chats.keys.flatMap { id in
            let (members, loaded) = (state.conversations[id]?.members ?? [], state.timelines[id]?.all ?? [])
            return members.map(\.id) + loaded.flatMap(\.people) + loaded.compactMap(\.event).flatMap(\.subjects)
        }
        let listed: [UserID] = threadLists.flatMap(\.records).flatMap { $0.root?.people ?? $0.replies?.users ?? [] }
        let all = Set(open + listed + state.conversations.values.compactMap(\.lastMessage?.sender) + [state.me])
        return all.filter { state.people[$0] == nil || link.doubtedPeople.contains($0) }
            .filter { $0 != .everybody && !link.lookedUp.contains($0) }.sorted()
    }

    private func watch() async {
        let shown = conversations.filter { chats[$0.id] != nil }.flatMap(\.members).map(\.id)
        var seen: Set = [state.me]
        let users = (shown + conversations.compactMap(\.peer?.id)).filter { seen.insert($0).inserted }.prefix(500)
            .sorted()
        guard users != link.watched else { return }
        link.watched = users
        await link.session?.watch(users)
    }

    /// While the user blocks somebody, no changes come from their direct conversation, but these take a seq.
    private func gapEnd(in id: ConversationID) -> UInt64? {
        state.conversations[id].flatMap { $0.type == "direct" && $0.wholeTo < $0.lastSeq ? $0.lastSeq : nil }
    }

    private func closeGap(in id: ConversationID) async throws {
        while let end = gapEnd(in: id) {
            await saved()
            let held: [MessageRecord] = try await store.messages(in: id) + (state.timelines[id]?.all ?? [])
            var rest = Set(held.map(\.seq))
            if let outlasting = state.conversations[id]?.outlasting { rest.insert(outlasting.seq) }
            while let first = rest.min() {
                let page = try await history(of: id, [("after", "\(max(1, first) - 1)")], size: 100)
                let last = page.count == 100 ? page[99].seq : .max
                for seq in rest where seq <= last && !page.contains(where: { $0.seq == seq }) {
                    change {
                        $0.remove(seq...seq, in: id, thread: held.first { $0.seq == seq }?.thread)
                        $0.effects.toFetch.insert(id)
                    }
                }
                // A page tells neither a root nor a search that a message is deleted.
                for told in page where told.isDeleted && told.isShown {
                    guard held.contains(where: { $0.seq == told.seq && !$0.isDeleted }) else { continue }
                    let deletion: ChangeRecord = ChangeRecord(
                        conversation: id, kind: "delete", target: told.seq, thread: told.thread)
                    change { $0.receive(deletion) }
                }
                rest = rest.filter { $0 > last }
            }
            change { $0.update(id) { $0.wholeTo = max(end, $0.wholeTo) } }
        }
    }
}
