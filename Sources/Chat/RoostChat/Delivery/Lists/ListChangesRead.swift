package import NIOCore
package import RoostCore
package import RoostModel

/// Reads a page of a user's list of conversations, with only those that have changed for the user after a position in
/// the partition's log. The replica's `ChangeJournal` remembers recent changes in memory, and older ones are looked up
/// in the tables.
package struct ListChangesRead: Sendable, Equatable, DeclaredRead {
    package var page: ConversationPageRead
    /// The position up to which the client's list is up to date. With `.none`, every conversation counts as changed.
    package var mark: ListMark
    /// Whether the result names the conversations that have left the list.
    package var wantsRemoved: Bool
    /// Whether the rows are lean, which means that they leave out the members of named groups. A member's new profile
    /// then does not count as a change of a row.
    package var isLean: Bool

    package init(_ page: ConversationPageRead, after mark: ListMark, wantsRemoved: Bool, isLean: Bool = false) {
        self.page = page
        self.mark = mark
        self.wantsRemoved = wantsRemoved
        self.isLean = isLean
    }

    static var tag: UInt8 { 181 }

    package func answer(in replica: ReplicaView) -> ReadStep<ListChanges> {
        let journal = replica.state.journal
        if journal.latest <= mark.index, journal.covers(mark) { return .answer(ListChanges(mark: replica.mark)) }
        return withMemberships(in: replica, changes)
    }

    private func withMemberships(in replica: ReplicaView, _ next: @escaping ReadStep<ListChanges>.Next)
        -> ReadStep<ListChanges>
    {
        replica.state.loadFewMemberships(of: page.list.user) ? next(replica) : .load(page.needs, next)
    }

    private func changes(in replica: ReplicaView) -> ReadStep<ListChanges> {
        let user = page.list.user
        let journal = replica.state.journal
        guard mark != .none, replica.state.conversationCount(of: user) > 0 else {
            return changes(upTo: replica.mark, in: replica) { _ in .own }
        }
        guard journal.covers(mark) || replica.state.limits.planted.contains(.oldStateTrusted) else {
            return journal.contains(mark) ? storedChanges(in: replica) : .answer(ListChanges(mark: nil))
        }
        return changes(upTo: replica.mark, in: replica) { journal.changes(in: $0, for: user, after: mark.index) }
    }

    /// Looks up in the tables the changes that the journal has forgotten. The journal is read first, because it may
    /// forget more during the lookup.
    private func storedChanges(in replica: ReplicaView) -> ReadStep<ListChanges> {
        let user = page.list.user
        let journal = replica.state.journal
        let ids = replica.state.views(of: user).map(\.id)
        let remembered = ids.map { journal.changes(in: $0, for: user, after: mark.index) }
        let freshness: Freshness = journal.floor <= replica.state.durableIndex ? .asTheyAre : .everything
        let unknown = ReadStep.answer(ListChanges(mark: nil))
        return .lookUp(for: user, freshness, otherwise: unknown) {
            [partition = replica.partition, floor = journal.floor] store in
            try store.listChanges(in: ids, for: user, partition: partition, after: mark.index, through: floor)
        } then: { [now = replica.mark] (stored: [ListChangeKinds]?, replica: ReplicaView) in
            guard let stored else { return unknown }
            let kinds = Dictionary(zip(ids, zip(remembered, stored).map { $0.union($1) })) { first, _ in first }
            return withMemberships(in: replica) { changes(upTo: now, in: $0) { kinds[$0] ?? [] } }
        }
    }

    /// Builds the page of changed conversations.
    /// - Parameter kinds: returns how a conversation has changed between the read's mark and `now`.
    private func changes(upTo now: ListMark, in replica: ReplicaView, kinds: (ConversationID) -> ListChangeKinds)
        -> ReadStep<ListChanges>
    {
        let list = page.list
        var places = Lowest<ConversationPlace>(list.pageSize)
        var removed: [ConversationID] = []
        var withNewProfiles: [ConversationID] = []
        replica.state.forEachConversation(of: list.user, where: { !kinds($0).isEmpty }) { conversation in
            let changed = kinds(conversation.id)
            // A conversation that has left the list is reported only for the user's own changes, so that the user does
            // not learn what others do there.
            guard conversation.isListed(for: list.user, isPinned: list.isPinned) else {
                if changed.contains(.own), wantsRemoved { removed.append(conversation.id) }
                return
            }
            if changed == .profile, isLean {
                if list.after == nil, !conversation.isNamedGroup { withNewProfiles.append(conversation.id) }
                return
            }
            guard list.after.map({ $0 < conversation.place }) ?? true else { return }
            places.insert(conversation.place)
        }
        guard removed.count <= ReadLimits.members, withNewProfiles.count <= ReadLimits.conversations else {
            return .answer(ListChanges(mark: nil))
        }
        let hasNewNames = replica.time - replica.state.journal.renamedAt < ListChanges.newNameMicroseconds
        return page.describe(places.take(), isLean: isLean, in: replica).then {
            [removed, withNewProfiles] listed in
            let changes = ListChanges(mark: now, listed: listed, removed: removed, hasNewNames: hasNewNames)
            guard !withNewProfiles.isEmpty else { return .answer(changes) }
            return .load(.conversations(withNewProfiles, for: list.user)) { replica in
                var whole = changes
                let members = withNewProfiles.flatMap { replica.state.conversation($0, for: list.user)?.members ?? [] }
                whole.people = members.map(\.user).sortedOnce
                return .answer(whole)
            }
        }
    }
}

/// The result of a `ListChangesRead`.
package struct ListChanges: Sendable, Equatable {
    /// How long a member's name counts as new. That is much longer than a healthy replica can lag behind its leader.
    package static let newNameMicroseconds: Int64 = 10_000_000

    /// The mark to pass to the next read. It is nil if the partition cannot tell what has changed since the given mark.
    package var mark: ListMark?
    package var listed: ListedConversations
    package var removed: [ConversationID]
    /// Whether a member's name may be so new that only the leader of their account's partition has it.
    package var hasNewNames: Bool
    /// The users who may have new profiles, and whose names appear in rows that have not changed. Only a lean list has
    /// them.
    package var people: [UserID]?

    package init(
        mark: ListMark?, listed: ListedConversations = ListedConversations(places: []), removed: [ConversationID] = [],
        hasNewNames: Bool = false
    ) {
        self.mark = mark
        self.listed = listed
        self.removed = removed
        self.hasNewNames = hasNewNames
    }
}

extension ReplicaView {
    fileprivate var mark: ListMark { state.journal.mark }
}

// These codecs are written by hand for speed, because every list is read from many partitions.

extension ListChangesRead: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(page.list.user)
        buffer.writeOptional(page.list.after)
        buffer.writeVarint(page.list.limit)
        buffer.writeOptional(page.list.isPinned)
        buffer.writeVarint(page.few)
        mark.encode(into: &buffer)
        buffer.writeByte((wantsRemoved ? 1 : 0) | (isLean ? 2 : 0))
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let list = try ConversationListRead(
            of: buffer.read(), after: buffer.read(), limit: buffer.read(), isPinned: buffer.read())
        let page = try ConversationPageRead(list, describing: buffer.read())
        let mark: ListMark = try buffer.read()
        let bits = try buffer.readBits("flag", below: 4)
        self.init(page, after: mark, wantsRemoved: bits & 1 != 0, isLean: bits & 2 != 0)
    }
}

extension ListChanges: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeOptional(mark)
        listed.encode(into: &buffer)
        buffer.writeArray(removed)
        WidenedFlag(hasNewNames, people).encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(mark: buffer.read(), listed: buffer.read(), removed: buffer.read())
        let more: WidenedFlag<[UserID]> = try buffer.read()
        hasNewNames = more.first
        people = more.second
    }
}
