internal import RoostModel
internal import RoostProtocol

extension Messenger {
    /// The number of unread replies in all threads that the user follows. Only the loaded `conversations` are counted.
    public var threadUnread: Int { conversations.reduce(0) { $0 + $1.threadUnread } }

    /// Loads the threads that the user follows, and keeps that list up to date until it is closed.
    public func threads(onlyUnread: Bool = false) async throws(RoostError) -> LiveThreadList {
        let list = LiveThreadList(onlyUnread: onlyUnread, messenger: self)
        let asked = link.threadNewsCount
        try await list.reload()
        threadLists.append(list)
        if link.threadNewsCount != asked || list.isIncomplete { askAboutThreads(in: []) }
        return list
    }

    /// Sends the threads' read marks that no node is known to have again, and returns them.
    func repeatThreadMarks() async -> [ClientRead] {
        let marks = state.waitingMarks
        for read in marks { await link.session?.write(read) }
        return marks
    }

    /// Reloads all lists of threads, and the open threads of these conversations. This happens at most twice a second.
    func askAboutThreads(in ids: Set<ConversationID>) {
        link.threadNewsCount += 1
        let open: Set<ConversationID> = ids.filter { chats[$0]?.threads.isEmpty == false }
        guard status == .online, !open.isEmpty || !threadLists.isEmpty else { return }
        link.threadNews = open.union(link.threadNews ?? [])
        start(.threads) { messenger in
            var pause = 500
            while messenger.status == .online, let ids = messenger.link.threadNews.take() {
                let isDone = await messenger.reloadThreads(in: ids)
                try Task.checkCancellation()
                if !isDone { messenger.link.threadNews = ids.union(messenger.link.threadNews ?? []) }
                pause = isDone ? 500 : min(2 * pause, 4_000)
                try await Task.sleep(for: .milliseconds(pause))
            }
        }
    }

    /// Reloads the threads and the lists once. Returns false if that has to be tried again.
    private func reloadThreads(in ids: Set<ConversationID>) async -> Bool {
        var isDone = true
        for thread in ids.compactMap({ chats[$0] }).flatMap(\.threads.values) {
            do { try await thread.ask() } catch { isDone = isDone && !error.retryable }
        }
        for list in threadLists {
            do { try await list.reload() } catch { isDone = isDone && !error.retryable }
            isDone = isDone && !list.isIncomplete
        }
        return isDone
    }
}
