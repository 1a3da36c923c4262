package import NIOCore
package import RoostCore
package import RoostModel

/// A `ConversationPageRead` of only those conversations that have changed for the user after a mark.
package struct ListChangesRead: Sendable, Equatable, DeclaredRead {
    package var page: ConversationPageRead
    /// With `.none`, every conversation counts as changed.
    package var mark: ListMark
    /// Whether the answer names the conversations that have left the list.
    package var wantsRemoved: Bool

    package init(_ page: ConversationPageRead, after mark: ListMark, wantsRemoved: Bool) {
        (self.page, self.mark, self.wantsRemoved) = (page, mark, wantsRemoved)
    }

    static var tag: UInt8 { 181 }
    package static var since: UInt16 { 3 }

    package func answer(in replica: ReplicaView) -> ReadStep<ListChanges> {
        let journal: ChangeJournal = replica.state.journal
        if journal.latest <= mark.index, journal.covers(mark) { return .answer(ListChanges(mark: replica.mark)) }
        return replica.state.loadFewMemberships(of: page.list.user) ? changes(in: replica) : .load(page.needs, changes)
    }

    private func changes(in replica: ReplicaView) -> ReadStep<ListChanges> {
        let (list, journal): (ConversationListRead, ChangeJournal) = (page.list, replica.state.journal)
        let isCovered: Bool = journal.covers(mark) || replica.state.limits.planted.contains(.oldStateTrusted)
        guard mark == .none || isCovered || replica.state.conversationCount(of: list.user) == 0 else {
            return .answer(ListChanges(mark: nil))
        }
        var (places, removed): (Lowest<ConversationPlace>, [ConversationID]) = (Lowest(list.pageSize), [])
        replica.state.forEachConversation(
            of: list.user, where: { mark == .none || journal.hasAnyChange(in: $0, after: mark.index) }
        ) { conversation in
            let isOwn: Bool =
                mark == .none || journal.hasOwnChange(of: list.user, in: conversation.id, after: mark.index)
            // What others do in a conversation that has left the list is not this user's business.
            guard conversation.isListed(for: list.user, isPinned: list.isPinned) else {
                if isOwn, wantsRemoved { removed.append(conversation.id) }
                return
            }
            guard isOwn || journal.hasSharedChange(in: conversation.id, after: mark.index),
                list.after.map({ $0 < conversation.place }) ?? true
            else { return }
            places.insert(conversation.place)
        }
        guard removed.count <= ReadLimits.members else { return .answer(ListChanges(mark: nil)) }
        let hasNewNames: Bool = replica.time - journal.renamedAt < ListChanges.newNameMicroseconds
        return page.describe(places.take(), in: replica).then { [now = replica.mark, removed] in
            .answer(ListChanges(mark: now, listed: $0, removed: removed, hasNewNames: hasNewNames))
        }
    }
}

package struct ListChanges: Sendable, Equatable {
    /// A name counts as new for this long, which is much longer than a replica that is in step can lag.
    package static let newNameMicroseconds: Int64 = 10_000_000

    /// The mark to ask from next time. It is nil if the partition cannot tell what has changed since the given one.
    package var mark: ListMark?
    package var listed: ListedConversations
    package var removed: [ConversationID]
    /// A member's name may be so new that only its leader has it.
    package var hasNewNames: Bool

    package init(
        mark: ListMark?, listed: ListedConversations = ListedConversations(places: []), removed: [ConversationID] = [],
        hasNewNames: Bool = false
    ) {
        (self.mark, self.listed, self.removed, self.hasNewNames) = (mark, listed, removed, hasNewNames)
    }
}

extension ReplicaView {
    fileprivate var mark: ListMark { ListMark(index: state.appliedIndex, term: state.appliedTerm) }
}

// Every list asks many partitions, so these codecs are written by hand.

extension ListChangesRead: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(page.list.user)
        buffer.writeOptional(page.list.after)
        buffer.writeVarint(page.list.limit)
        buffer.writeOptional(page.list.isPinned)
        buffer.writeVarint(page.few)
        mark.encode(into: &buffer)
        buffer.writeFlag(wantsRemoved)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let list: ConversationListRead = try ConversationListRead(
            of: buffer.read(), after: buffer.read(), limit: buffer.read(), isPinned: buffer.read())
        try self.init(
            ConversationPageRead(list, describing: buffer.read()), after: buffer.read(), wantsRemoved: buffer.read())
    }
}

extension ListChanges: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeOptional(mark)
        listed.encode(into: &buffer)
        buffer.writeArray(removed)
        buffer.writeFlag(hasNewNames)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(mark: buffer.read(), listed: buffer.read(), removed: buffer.read(), hasNewNames: buffer.read())
    }
}
