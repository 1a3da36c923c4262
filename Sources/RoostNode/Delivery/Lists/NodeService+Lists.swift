package import RoostChat
package import RoostCore
package import RoostModel
package import RoostProtocol

/// A page of a user's list of conversations, or of those in it that have changed.
package struct ConversationList: Sendable {
    /// Reading names from this many leaders costs no more than asking first whether that is necessary.
    fileprivate static let fewPartitions = 3

    package var places: [ConversationPlace] = []
    /// These lack the conversations that the user has just left. They are in the same order, except that messages from a
    /// blocked user move nothing up.
    package var conversations: [ConversationSnapshot] = []
    /// Whether the page is one of the whole list. Otherwise it has only what has changed.
    package var isWhole: Bool
    /// The conversations that have left the list. It is empty for the whole list.
    package var removed: [ConversationID] = []
    /// What a client knows once it has this page and all that follow it.
    package var state: ListState
    package var isLean: Bool = false
    /// These people belong into a lean answer, although none of its rows may name them.
    var people: [UserID] = []
    /// Whether the members' names have to be read from their leaders.
    var hasNewNames: Bool = true
    /// When the leaders were asked, on the node's clock, and how far each had applied its log when it answered.
    var askedAt: UInt64 = 0
    var leaderIndexes: [(partition: PartitionID, index: UInt64)] = []
}

/// A list with all that its user is shown.
package struct ShownList: Sendable {
    package var list: ConversationList
    package var people: [UserID: Person]
}

extension NodeService {
    /// Adds to `list` what depends on the members' accounts. If any part is missing or may be old, the state does
    /// not move.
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
        var list: ConversationList = found.value
        func isShown(_ conversation: ConversationSnapshot) -> Bool {
            conversation.isListed && (read.isPinned == nil || read.isPinned == conversation.settings.isPinned)
        }
        // A later page of changes may have become one of the whole list, which then replaces nothing.
        let isChange = !list.isWhole || given != nil && read.after != nil
        if isChange { list.removed += list.conversations.filter { !isShown($0) }.map(\.id) }
        let counted: Gathered<[ConversationSnapshot]> = await withoutBlockedMentions(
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
        let (people, areNamesCurrent): (Gathered<[UserID: Person]>, Bool) = await self.people(users, in: list)
        if counted.failure != nil || !areNamesCurrent || !areTicksCurrent {
            list.state = list.isWhole ? .unusable : given ?? .unusable
        }
        return Gathered(value: ShownList(list: list, people: people.value), failure: found.failure ?? people.failure)
    }

    /// Returns the members that a conversation shows to one of them. If they are spread over many partitions, they are
    /// found as for a list, and only the conversation's leader is asked whether any of their names is new.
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

    /// Makes rows lean, with ticks for which disabled members do not count. Most rows need one account at most.
    /// The result has a failure if an account may have been out of date.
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

    /// Takes the names from this node's own replicas and its last lists, as far as they have them and none is new.
    private func people(_ users: Set<UserID>, in list: ConversationList) async -> FoundPeople {
        var people: [UserID: Person] = [:]
        if !users.isEmpty { people = await localPeople(users.sorted(), for: list) }
        guard people.count < users.count else { return (Gathered(value: people), true) }
        var rest = await lookUpPeople(users.subtracting(people.keys))
        if rest.isCurrent { await remember(rest.people.value, for: list) }
        rest.people.value.merge(people) { found, _ in found }
        return rest
    }

    /// Partitions say where their conversations stand in the list, and describe them at once if they have only a few.
    /// The rest of the page is read in a second round. If `given` is of no use, the page is one of the whole list.
    package func list(
        _ read: ConversationListRead, in footprint: [PartitionID], since given: ListState? = nil, isLean: Bool = false
    ) async
        -> Gathered<ConversationList>
    {
        let fresh = ListState(for: read, isLean: isLean, in: await clusterID(), at: wall())
        let since: ListState? = given?.isUsable(inPlaceOf: fresh) == true ? given : nil
        // Together the partitions describe about two pages at most.
        let page = ConversationPageRead(
            read, describing: 1 + 2 * read.limit / UInt32(max(1, footprint.count)))
        var list = ConversationList(isWhole: since == nil, state: since ?? fresh, isLean: isLean)
        list.askedAt = now()
        let found = await gather(from: footprint) {
            ListChangesRead(page, after: since?[$0] ?? .none, wantsRemoved: since != nil, isLean: isLean)
        }
        list.hasNewNames = found.value.contains(where: \.answer.hasNewNames)
        for (partition, changes) in found.value {
            if changes.mark == nil, since != nil { return await self.list(read, in: footprint, isLean: isLean) }
            list.state[partition] = changes.mark ?? .none
            if let mark = changes.mark { list.leaderIndexes.append((partition, mark.index)) }
            list.removed += changes.removed
            list.people += changes.people ?? []
        }
        var whole: Gathered<ConversationList> = await complete(
            list, of: read, from: Gathered(value: found.value.map(\.answer.listed)), asksForLean: isLean)
        if whole.failure != nil || whole.value.conversations.contains(where: { $0.reading == nil }) {
            whole.value.state = since ?? .unusable
        }
        return Gathered(value: whole.value, failure: found.failure ?? whole.failure)
    }

    /// Chooses the page from the partitions' pages, and asks for the descriptions that are missing.
    func complete(
        _ list: ConversationList, of read: ConversationListRead, from first: Gathered<[ListedConversations]>,
        asksForLean: Bool = false
    ) async -> Gathered<ConversationList> {
        let places = Array(first.value.flatMap(\.places).sorted().prefix(Int(read.limit)))
        // A description is large, so only its index is moved around.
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
        var list: ConversationList = list
        list.places = places
        list.conversations = places.map { place in
            let activeAt: Int64? = indexes[place.conversation].flatMap { described[$0].reading?.details?.activeAt }
            return ConversationPlace(activeAt: activeAt ?? place.activeAt, conversation: place.conversation)
        }
        .sorted().compactMap { indexes[$0.conversation] }.map { described[$0] }
        return Gathered(value: list, failure: first.failure ?? second.failure)
    }

    /// Reads those conversations again whose mentions may be from somebody whom the user has blocked. If that fails,
    /// their counts stay as they are.
    package func withoutBlockedMentions(_ conversations: [ConversationSnapshot], for user: UserID) async
        -> Gathered<[ConversationSnapshot]>
    {
        let asked: [PartitionID: [ConversationID]] = byPartition(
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
            var again: ConversationSnapshot = counted.first { $0.id == first.id } ?? first
            // The blocks may be older than the second read, so only the first revision is known to include them.
            again.reading?.details?.revision = first.reading?.details?.revision ?? 0
            return again
        }
        return Gathered(value: merged, failure: found.failure)
    }

    /// Renders a conversation for a session. Nil if a part of it is unavailable right now.
    package func describe(_ conversation: ConversationID, for user: UserID, isLean: Bool = false) async
        -> ConversationFrame?
    {
        switch await read(ConversationRead(conversation, for: user)) {
        case .success(let first?):
            let counted: Gathered<[ConversationSnapshot]> = await withoutBlockedMentions([first], for: user)
            guard counted.failure == nil, var found = counted.value.first else { return nil }
            let rows = isLean ? await lean([found], for: user) { await lookUpPeople($0) } : Gathered(value: [found])
            found = rows.value.first ?? found
            let (people, areCurrent) = await lookUpPeople(found.members.map(\.user))
            var frame = ConversationFrame(found, people.value)
            frame.hasOldProfiles = !areCurrent || rows.failure != nil
            return frame
        case .success(nil), .failure(.notMember):
            // If they are a member again by now, news of that follows.
            guard case .success(let left) = await left(conversation, by: user) else { return nil }
            return ConversationFrame(left: conversation, settings: left?.settings, revision: left?.revision)
        case .failure: return nil
        }
    }

    /// What a former member keeps of a conversation. Nil for somebody who never was a member.
    package func left(
        _ conversation: ConversationID, by user: UserID
    ) async -> Result<LeftConversationRead.Left?, Rejection> {
        await read(LeftConversationRead(FormerMemberRead(user, of: conversation)))
    }
}
