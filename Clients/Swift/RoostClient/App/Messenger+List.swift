internal import RoostModel
internal import RoostProtocol

/// Loads the list of conversations. Only the changes are loaded if the node can provide them, and otherwise the whole
/// list, page by page.
extension Messenger {
    private struct Page: Decodable {
        var conversations: [ConversationRecord]
        var people: [PersonRecord]?
        var cursor: String?
        var removed: [ConversationID]?
        var state: String?
        var reset: Bool?
        var incomplete: Bool?
        var notify: String?

        private enum CodingKeys: String, CodingKey {
            case conversations, people, removed, state, reset, incomplete, notify, cursor = "next_cursor"
        }

        /// Whether this first page has only changes, and does not begin the whole list.
        func hasOnlyChanges(since: String?) -> Bool { since != nil && reset != true }
    }

    /// The parts of a node's `overview` frame. A part that is missing is loaded over HTTP.
    private struct Overview: Decodable {
        var blocked: [UserID]?
        var list: Page?
        var people: [PersonRecord]?
    }

    /// What the pages of one refresh of the list have said.
    private struct Listed {
        var state: String?
        var cursor: String?
        /// The known conversations that have left the list, or may have.
        var removed: [ConversationID] = []
    }

    /// The most pages of changes that a refresh loads before it loads the whole list instead. It also bounds the pages
    /// of pinned conversations.
    private static let maxPages: Int = 20
    /// After a whole list, at most so many conversations are fetched that the user is already known to have left.
    private static let maxLeft: Int = 100

    public func loadMoreConversations() async throws(RoostError) {
        if hasMoreConversations { _ = try await loadPage(link.cursor, isFurther: true) }
    }

    /// Refreshes the list and what belongs to it, and retries until that succeeds. This runs after each new connection.
    func refresh() async throws {
        await link.session?.focus(on: chats.keys.min())
        var isFirst = true
        while status == .online {
            do {
                return try await refreshOnce(isFirst: exchange(&isFirst, with: false))
            } catch {
                try await Task.sleep(for: .milliseconds(.random(in: 1_000...5_000)))
            }
        }
    }

    /// Asks the session for its overview, and takes in all but the list.
    private func loadOverview() async throws -> Overview? {
        // A subscription that is sent before the overview is checked in the same round.
        await watch()
        link.blocksAsked += 1
        let number = link.blocksAsked
        let restoresBefore = restores
        let kept = keptPeople
        let lastMessages = state.conversations.values.compactMap(\.lastMessage).sorted { $0.sentAt > $1.sentAt }
        var seen: Set<UserID> = []
        let senders = lastMessages.map(\.sender).filter { !kept.contains($0) && seen.insert($0).inserted }
        let asked = Array(senders.prefix(ClientOverview.maxPeople))
        let frame = await link.session?.overview(since: account.list?.state, people: asked)
        guard !Task.isCancelled, restores == restoresBefore else { throw RoostError(.closed, "the session has ended") }
        guard let overview = frame.flatMap({ try? APICoding.value(Overview.self, of: $0) }) else { return nil }
        if let blocked = overview.blocked { keepBlocked(Set(blocked), ofRequest: number) }
        change { for person in overview.people ?? [] { $0.learn(person) } }
        return overview
    }

    /// The people whose profiles come with the list's changes.
    private var keptPeople: Set<UserID> {
        let withMembers = state.conversations.values.filter { !$0.hasLeft && (!isLean || $0.name == nil) }
        return Set(withMembers.flatMap { $0.members ?? [] }.map(\.id))
    }

    private func refreshOnce(isFirst: Bool) async throws {
        // What the session brings from here on is current, so the list need not reach it.
        let known = Set(state.conversations.keys)
        let marks = await repeatThreadMarks()
        link.levelsAsked += 1
        let levelsAsked = link.levelsAsked
        let overview: Overview? = isFirst ? try await loadOverview() : nil
        // The token is renewed once a day, so that a user who returns now and then stays signed in.
        if let issued = account.tokenAt, time > issued + 86_400 { _ = try? await nextToken() }
        askAboutThreads(in: Set(chats.keys))
        change { $0.effects.memberNews.formUnion($0.timelines.keys) }
        if let level = overview?.list?.notify { keepNotifyLevel(level, ofRequest: levelsAsked) }
        try await refreshList(from: overview?.list, covering: known)
        change { $0.forget(marks) }
        if overview?.blocked == nil { try await loadBlocked() }
        // The list lacks the account's notification level while the user's partition on the server has no leader.
        if link.levelsAnswered < levelsAsked { try await loadNotifyLevel() }
        let fresh: [PersonRecord] = (overview?.people ?? []) + (overview?.list?.people ?? [])
        link.doubtedPeople = Set(state.people.keys).subtracting(keptPeople).subtracting(fresh.map(\.id))
        change { $0.effects.changed.formUnion($0.conversations.keys) }
    }

    /// Brings the stored list up to date. The list's new `state`, from which the next refresh asks for changes, is
    /// stored last, so that nothing is lost if the session ends early.
    func refreshList() async throws(RoostError) {
        try await refreshList(from: nil, covering: Set(state.conversations.keys))
    }

    /// - Parameter first: the first page, if an overview has brought it.
    /// - Parameter known: the conversations that the device had before it asked.
    private func refreshList(from first: Page?, covering known: Set<ConversationID>) async throws(RoostError) {
        let since = account.list?.state
        var listed: Listed
        do { listed = try await loadPages(since: since, covering: known, from: first) } catch {
            guard since != nil, error.status == 400 else { throw error }
            listed = try await loadPages(since: nil, covering: known)
        }
        // The list has shown which of the user's read marks the nodes have. The remaining marks are sent again.
        for known in state.conversations.values where !known.hasLeft {
            if let mark = known.ownMark { await link.session?.markRead(known.id, upTo: mark.seq, in: state.line) }
        }
        for id in listed.removed {
            do { try await fetch(id) } catch { if error.retryable { throw error } }
        }
        guard !Task.isCancelled else { throw RoostError(.closed, "the session has ended") }
        account.list = listed.state.map { ListPosition(state: $0) }
        reach(listed.cursor)
    }

    /// Loads all changes since `since`, or else as much of the whole list as covers the conversations that this device
    /// knows.
    private func loadPages(since: String?, covering known: Set<ConversationID>, from first: Page? = nil)
        async throws(RoostError) -> Listed
    {
        let isFirst = account.list == nil && link.cursor == nil
        var listed = Listed()
        var unseen = known
        var page = try await loadPage(nil, since: since, isFurther: isFirst, given: first)
        let isWhole = !page.hasOnlyChanges(since: since)
        func hasLeft(_ id: ConversationID) -> Bool { state.conversations[id]?.hasLeft == true }
        listed.state = page.state
        for pages in 1... {
            unseen.subtract(page.conversations.map(\.id))
            listed.removed += (page.removed ?? []).filter { state.conversations[$0] != nil }
            if page.cursor == nil || isWhole && unseen.allSatisfy(hasLeft) { break }
            if !isWhole, pages == Self.maxPages { return try await loadPages(since: nil, covering: known) }
            page = try await loadPage(page.cursor, since: isWhole ? nil : since, isFurther: isFirst)
        }
        listed.cursor = isWhole ? page.cursor : link.cursor
        guard isWhole else { return listed }
        let missing = unseen.filter { state.conversations[$0]?.isDeleted != true }.sorted()
        listed.removed = missing.filter { !hasLeft($0) } + missing.filter(hasLeft).prefix(Self.maxLeft)
        return listed
    }

    private func loadPage(_ cursor: String?, since: String? = nil, isFurther: Bool, given: Page? = nil)
        async throws(RoostError) -> Page
    {
        link.levelsAsked += 1
        let number = link.levelsAsked
        let page: Page = try await page(after: cursor, since: since, given: given)
        if given == nil, let level = page.notify { keepNotifyLevel(level, ofRequest: number) }
        change {
            for person in page.people ?? [] { $0.learn(person) }
            for told in page.conversations { $0.receive(told) }
        }
        guard page.incomplete != true else { throw RoostError(.unavailable, "the list is incomplete", retryable: true) }
        if isFurther { reach(page.cursor) }
        return page
    }

    /// Fetches one page. All pinned conversations are added to the first page of the whole list, because apps show them
    /// first.
    private func page(after cursor: String?, since: String?, given: Page?) async throws(RoostError) -> Page {
        let form: [(String, String?)] = [("limit", "50"), ("lean", isLean ? "true" : nil)]
        var page: Page =
            if let given { given } else {
                try await get("conversations", form + [("cursor", cursor), ("since", since)])
            }
        var next: String? = cursor == nil && !page.hasOnlyChanges(since: since) ? page.cursor : nil
        for _ in 0..<Self.maxPages where next != nil {
            let more: Page = try await get("conversations", form + [("cursor", next), ("pinned", "true")])
            page.conversations += more.conversations
            page.people = (page.people ?? []) + (more.people ?? [])
            page.incomplete = page.incomplete ?? more.incomplete
            next = more.cursor
        }
        return page
    }

    /// Stores the cursor of the list's next page. Nil means that the whole list is loaded.
    private func reach(_ cursor: String?) {
        link.cursor = cursor
        hasMoreConversations = cursor != nil
        account.list?.cursor = cursor
        save([.account(account)])
    }
}
