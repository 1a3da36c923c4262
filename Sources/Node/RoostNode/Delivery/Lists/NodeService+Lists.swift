package import RoostChat
package import RoostCore
package import RoostModel
package import RoostProtocol

/// A page of a user's list of conversations, or of only those conversations that have changed since an earlier list.
package struct ConversationList: Sendable {
    /// If people's accounts are in at most this many partitions, their names are read from the leaders directly. That
    /// costs no more than first asking whether this node's own copies are recent enough.
    fileprivate static let fewPartitions = 3

    package var places: [ConversationPlace] = []
    /// The descriptions of the conversations in `places`, except those that the user has just left. They are in the
    /// same order, except that a message from a blocked user does not move its conversation up.
    package var conversations: [ConversationSnapshot] = []
    /// Whether the page belongs to the whole list. Otherwise it has only the conversations that have changed.
    package var isWhole: Bool
    /// The conversations that have left the list. It is empty for the whole list.
    package var removed: [ConversationID] = []
    /// The position in each partition's log that a client has reached once it has this page and all following pages.
    /// The client passes this state later to get only what has changed.
    package var state: ListState
    /// Whether the rows are *lean*, which means that a named group lists only the viewer among its members.
    package var isLean: Bool = false
    /// The users whose profiles a lean list must include, even if none of its rows names them.
    var people: [UserID] = []
    /// Whether a member's name may have changed so recently that names must be read from the leaders of the accounts.
    var hasNewNames: Bool = true
    /// The time on this node's clock at which the leaders were asked. `leaderIndexes` says how far each leader had
    /// applied its log when it responded.
    var askedAt: UInt64 = 0
    var leaderIndexes: [(partition: PartitionID, index: UInt64)] = []
}

/// A page of a user's list of conversations, together with the profiles of the people in it.
package struct ShownList: Sendable {
    package var list: ConversationList
    package var people: [UserID: Person]
}

extension NodeService {
    /// Reads a page of the list with `list`, and adds what depends on the members' accounts, such as their names. If
    /// any part is missing or may be out of date, the list's state does not advance, so the client gets those changes
    /// again.
    package func show(
        _ read: ConversationListRead, in footprint: [PartitionID], since given: ListState? = nil, isLean: Bool = false
    ) async
        -> Gathered<ShownList>
    {
        await show(await list(read, in: footprint, since: given, isLean: isLean), of: read, since: given)
    }

    func show(_ found: Gathered<ConversationList>, of read: ConversationListRead, since given: ListState?) async
        -> Gathered<ShownList>
    {
        var list = found.value
        func isShown(_ conversation: ConversationSnapshot) -> Bool {
            conversation.isListed && (read.isPinned == nil || read.isPinned == conversation.settings.isPinned)
        }
        // A later page of changes may have fallen back to the whole list. The client still treats that page as changes,
        // and does not replace its list, so it must be told which conversations to remove.
        let isChange = !list.isWhole || given != nil && read.after != nil
        if isChange { list.removed += list.conversations.filter { !isShown($0) }.map(\.id) }
        let counted = await withoutBlockedMentions(
            list.conversations.filter(isShown), for: read.user)
        list.conversations = counted.value
        var areTicksCurrent = true
        if list.isLean {
            let rows = await lean(list.conversations, for: read.user) { [list] in await self.people($0, in: list) }
            list.conversations = rows.value
            areTicksCurrent = rows.failure == nil
            list.people += list.conversations.compactMap { $0.reading?.lastMessage?.sender }
        }
        var users = Set(list.people)
        for conversation in list.conversations { for member in conversation.members { users.insert(member.user) } }
        let (people, areNamesCurrent) = await self.people(users, in: list)
        if counted.failure != nil || !areNamesCurrent || !areTicksCurrent {
            list.state = list.isWhole ? .unusable : given ?? .unusable
        }
        return Gathered(value: ShownList(list: list, people: people.value), failure: found.failure ?? people.failure)
    }

    /// Returns the profiles of the members that a conversation shows to `user`. If their accounts are in many
    /// partitions, this node's own copies are used as for a list, and only the conversation's leader is asked whether
    /// any name has changed recently.
    package func members(of conversation: ConversationSnapshot, for user: UserID) async -> Gathered<[UserID: Person]> {
        let users = conversation.members.map(\.user)
        guard byPartition(users).count > ConversationList.fewPartitions else { return await findPeople(users) }
        var list = ConversationList(isWhole: true, state: .unusable)
        list.askedAt = now()
        let partition = PartitionID(of: conversation.id.uuid, count: configuration.partitions)
        let page = ConversationPageRead(ConversationListRead(of: user, after: nil, limit: 1), describing: 0)
        let probe = ListChangesRead(page, after: .none, wantsRemoved: false)
        if case .success(let changes) = await read(probe, of: partition), let mark = changes.mark {
            list.hasNewNames = changes.hasNewNames
            list.leaderIndexes = [(partition, mark.index)]
        }
        return await people(Set(users), in: list).people
    }

    private typealias FoundPeople = (people: Gathered<[UserID: Person]>, isCurrent: Bool)

    /// Makes the rows lean. A lean row has the *ticks* (delivered, read) of the viewer's last message in place of each
    /// member's marks. Disabled members do not count for the ticks, and most rows need at most one account to be looked
    /// up for that. The result has a failure if an account may have been out of date.
    private func lean(
        _ rows: [ConversationSnapshot], for user: UserID, lookUp: (Set<UserID>) async -> FoundPeople
    ) async -> Gathered<[ConversationSnapshot]> {
        var disabled: Set<UserID> = []
        var failure: Rejection?
        func findDisabled(among users: [UserID]) async {
            guard !users.isEmpty else { return }
            let found = await lookUp(Set(users))
            disabled.formUnion(found.people.value.values.filter(\.isDisabled).map(\.user))
            if !found.isCurrent { failure = .unavailable }
        }
        let laggards = rows.map { $0.laggards(for: user).map(\.user) }
        await findDisabled(among: laggards.compactMap(\.first))
        await findDisabled(
            among: laggards.filter { $0.first.map(disabled.contains) == true }.flatMap { $0.dropFirst() })
        return Gathered(value: rows.map { $0.lean(for: user, disabled: disabled) }, failure: failure)
    }

    /// Looks up the users' profiles. Unless a name has changed recently, it takes what it can from this node's own
    /// replicas and from its cache of recent lists, and asks leaders only for the rest.
    private func people(_ users: Set<UserID>, in list: ConversationList) async -> FoundPeople {
        var people: [UserID: Person] = [:]
        if !users.isEmpty { people = await localPeople(users.sorted(), for: list) }
        guard people.count < users.count else { return (Gathered(value: people), true) }
        var rest = await lookUpPeople(users.subtracting(people.keys))
        if rest.isCurrent { await remember(rest.people.value, for: list) }
        rest.people.value.merge(people) { found, _ in found }
        return rest
    }

    /// Reads a page of the user's list from the partitions in `footprint`, which hold the user's conversations. Each
    /// partition returns the places of its conversations in the list, and describes the first few at once. The rest of
    /// the page is described in a second round. If the state `given` cannot be used, the page belongs to the whole
    /// list.
    package func list(
        _ read: ConversationListRead, in footprint: [PartitionID], since given: ListState? = nil, isLean: Bool = false
    ) async
        -> Gathered<ConversationList>
    {
        let query = ListQuery(read, since: given, isLean: isLean, in: await clusterID(), wall: wall(), now: now())
        return await list(query, in: footprint, from: await gather(from: footprint) { query.read(of: $0, footprint) })
    }

    /// Makes a page of the list from the partitions' responses to the query.
    func list(_ query: ListQuery, in footprint: [PartitionID], from found: Gathered<ListQuery.Responses>) async
        -> Gathered<ConversationList>
    {
        let read = query.page
        let since = query.since
        let isLean = query.blank.isLean
        var list = query.blank
        list.hasNewNames = found.value.contains(where: \.answer.hasNewNames)
        for (partition, changes) in found.value {
            if changes.mark == nil, since != nil { return await self.list(read, in: footprint, isLean: isLean) }
            list.state[partition] = changes.mark ?? .none
            if let mark = changes.mark { list.leaderIndexes.append((partition, mark.index)) }
            list.removed += changes.removed
            list.people += changes.people ?? []
        }
        var whole = await complete(
            list, of: read, from: Gathered(value: found.value.map(\.answer.listed)), asksForLean: isLean)
        if whole.failure != nil || whole.value.conversations.contains(where: { $0.reading == nil }) {
            whole.value.state = since ?? .unusable
        }
        return Gathered(value: whole.value, failure: found.failure ?? whole.failure)
    }

    /// Merges the partitions' pages into one page, and reads the descriptions that are still missing.
    func complete(
        _ list: ConversationList, of read: ConversationListRead, from first: Gathered<[ListedConversations]>,
        asksForLean: Bool = false
    ) async -> Gathered<ConversationList> {
        let places = Array(first.value.flatMap(\.places).sorted().prefix(Int(read.limit)))
        // A description is large, so the lookup and the sorting work with its index in `described`.
        var described: [ConversationSnapshot] = []
        var indexes: [ConversationID: Int] = [:]
        described.reserveCapacity(places.count)
        func add(_ more: [ConversationSnapshot]) {
            for place in more.indices { indexes[more[place].id] = described.count + place }
            described += more
        }
        for page in first.value { add(page.conversations) }
        let missing = byPartition(places.map(\.conversation).filter { indexes[$0] == nil })
        @Sendable func rest(of partition: PartitionID) -> ConversationsRead {
            ConversationsRead(missing[partition] ?? [], for: read.user)
        }
        let second =
            asksForLean
            ? await gather(from: missing.keys.sorted()) { LeanConversationsRead(rest(of: $0)) }
            : await gather(from: missing.keys.sorted()) { rest(of: $0) }
        for page in second.value { add(page.answer) }
        var list = list
        list.places = places
        list.conversations = places.map { place in
            let activeAt: Int64? = indexes[place.conversation].flatMap { described[$0].reading?.details?.activeAt }
            return ConversationPlace(activeAt: activeAt ?? place.activeAt, conversation: place.conversation)
        }
        .sorted().compactMap { indexes[$0.conversation] }.map { described[$0] }
        return Gathered(value: list, failure: first.failure ?? second.failure)
    }

    /// Corrects the counts of mentions, which may include mentions by people whom the user has blocked. The
    /// conversations with mentions are read again for that. If the read fails, their counts stay as they are.
    package func withoutBlockedMentions(_ conversations: [ConversationSnapshot], for user: UserID) async
        -> Gathered<[ConversationSnapshot]>
    {
        let asked = byPartition(
            conversations.filter(\.hasMentions).map(\.id))
        guard !asked.isEmpty else { return Gathered(value: conversations) }
        guard case .success(let home) = await readHome(AccountRead(user), .skipsLeaderless) else {
            return Gathered(value: conversations, failure: .unavailable)
        }
        guard let blocked = home.value?.blocked, !blocked.isEmpty else { return Gathered(value: conversations) }
        let found = await gather(from: asked.keys.sorted()) {
            BlockersConversationsRead(ConversationsRead(asked[$0] ?? [], for: user), blocked: blocked)
        }
        let counted: [ConversationSnapshot] = found.value.flatMap(\.answer)
        let merged: [ConversationSnapshot] = conversations.map { first in
            var again = counted.first { $0.id == first.id } ?? first
            // The user's blocks were read before the second read, and may have changed in between. So the conversation
            // keeps its first revision, which is the only revision known to reflect them.
            again.reading?.details?.revision = first.reading?.details?.revision ?? 0
            return again
        }
        return Gathered(value: merged, failure: found.failure)
    }

    /// Returns the frame that describes a conversation to a session, or nil if a part of it is unavailable right now.
    package func describe(_ conversation: ConversationID, for user: UserID, isLean: Bool = false) async
        -> ConversationFrame?
    {
        switch await read(ConversationRead(conversation, for: user)) {
        case .success(let first?):
            let counted = await withoutBlockedMentions([first], for: user)
            guard counted.failure == nil, var found = counted.value.first else { return nil }
            let rows = isLean ? await lean([found], for: user) { await lookUpPeople($0) } : Gathered(value: [found])
            found = rows.value.first ?? found
            let (people, areCurrent) = await lookUpPeople(found.members.map(\.user))
            var frame = ConversationFrame(found, people.value)
            frame.hasOldProfiles = !areCurrent || rows.failure != nil
            return frame
        case .success(nil), .failure(.notMember):
            // If the user has joined again in the meantime, the leader will tell the session, which then gets a new
            // frame.
            guard case .success(let left) = await left(conversation, by: user) else { return nil }
            return ConversationFrame(left: conversation, settings: left?.settings, revision: left?.revision)
        case .failure: return nil
        }
    }

    /// Returns what a former member keeps of a conversation, such as their settings, or nil if the user never was a
    /// member.
    package func left(
        _ conversation: ConversationID, by user: UserID
    ) async -> Result<LeftConversationRead.Left?, Rejection> {
        await read(LeftConversationRead(FormerMemberRead(user, of: conversation)))
    }
}
