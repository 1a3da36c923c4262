package import NIOCore
package import RoostCore

/// Returns the positions of a page of a user's conversations in their list. If there are only a few, it returns the
/// conversations themselves too, which saves the `ConversationsRead` that would follow.
package struct ConversationPageRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var list: ConversationListRead
    /// The most conversations that are returned with their details. If the page has more, only the positions are
    /// returned.
    package var few: UInt32

    package init(_ list: ConversationListRead, describing few: UInt32) {
        self.list = list
        self.few = few
    }

    static var tag: UInt8 { 73 }
    var needs: StateNeeds { list.needs }
    package static var fields: some WireFields<Self> { FieldList({ ($0.list, $0.few) }, Self.init(_:describing:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<ListedConversations> {
        let places = replica.state.conversations(
            of: list.user, after: list.after, limit: list.pageSize, isPinned: list.isPinned)
        return describe(places, in: replica)
    }

    func describe(_ places: [ConversationPlace], isLean: Bool = false, in replica: ReplicaView) -> ReadStep<
        ListedConversations
    > {
        guard !places.isEmpty, places.count <= few else { return .answer(ListedConversations(places: places)) }
        let details = ConversationsRead(places.map(\.conversation), for: list.user)
        @Sendable func next(_ replica: ReplicaView) -> ReadStep<ListedConversations> {
            let rows = isLean ? LeanConversationsRead(details).answer(in: replica) : details.answer(in: replica)
            return rows.then { .answer(ListedConversations(places: places, conversations: $0)) }
        }
        return details.conversations.allSatisfy(replica.state.isCached) ? next(replica) : .load(details.needs, next)
    }
}

package struct ListedConversations: Sendable, Equatable, WireValue {
    package var places: [ConversationPlace]
    package var conversations: [ConversationSnapshot]
    package init(places: [ConversationPlace], conversations: [ConversationSnapshot] = []) {
        self.places = places
        self.conversations = conversations
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(places)
        buffer.writeArray(conversations)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(places: buffer.read(), conversations: buffer.read())
    }
}
