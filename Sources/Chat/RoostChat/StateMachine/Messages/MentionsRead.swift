package import RoostCore
package import RoostModel

/// Returns a page of history that has only the messages in which others mention the user, or everybody.
package struct MentionsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var history: HistoryRead
    /// The seq of a thread's first message, to search only that thread. With 0, replies that were sent only to a thread
    /// are left out, and with nil everything is searched.
    package var line: UInt64?
    /// Mentions by these users are left out.
    package var blocked: [UserID]

    package init(_ history: HistoryRead, line: UInt64?, blocked: [UserID]) {
        self.history = history
        self.line = line
        self.blocked = blocked
    }

    static var tag: UInt8 { 220 }
    var home: HomePartition { history.home }
    var needs: StateNeeds { history.needs }
    package var rights: OpenGroupRights {
        get { history.rights }
        set { history.rights = newValue }
    }
    package static var fields: some WireFields<Self> { FieldList({ ($0.history, $0.line, $0.blocked) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Message]> {
        let ignored = Set(blocked + [history.user])
        return history.answer(in: replica) { store, query in
            try store.page(query, mentioning: history.user) { !ignored.contains($0.sender) && isInLine($0) }
        }
    }

    private func isInLine(_ message: Message) -> Bool {
        guard let line else { return true }
        return line == 0 ? message.isInMainLine : message.details?.thread?.root == line
    }
}
