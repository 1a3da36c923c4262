package import RoostCore
internal import RoostModel

/// Reads a page of a user's conversations with only what is needed to find one by name: its name, or its members if it
/// has no name. Unread messages are not counted.
package struct ConversationNamesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var list: ConversationListRead
    package init(_ list: ConversationListRead) { self.list = list }

    static var tag: UInt8 { 101 }
    var needs: StateNeeds { list.needs }
    package static var fields: some WireFields<Self> { FieldList({ $0.list }, Self.init(_:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<ListedConversations> {
        let state = replica.state
        let user = list.user
        let places = state.conversations(of: user, after: list.after, limit: list.pageSize, isPinned: list.isPinned)
        let bare = places.compactMap { state.viewing($0.conversation, as: user) { $0.snapshot([]) } }
        return .load(.conversations(bare.filter { $0.name == nil }.map(\.id), for: user)) { replica in
            let named = bare.compactMap { $0.name == nil ? replica.state.conversation($0.id, for: user) : $0 }
            return .answer(ListedConversations(places: places, conversations: named))
        }
    }
}
