package import RoostCore
package import RoostModel

/// Reads a page of the changes that pinned or unpinned a message. Only each message's latest such change is stored.
package struct PinChangesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var history: HistoryRead

    package init(_ history: HistoryRead) { self.history = history }

    static var tag: UInt8 { 221 }
    var home: HomePartition { history.home }
    var needs: StateNeeds { history.needs }
    package var rights: OpenGroupRights {
        get { history.rights }
        set { history.rights = newValue }
    }
    package static var fields: some WireFields<Self> { FieldList({ $0.history }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Message]> {
        history.answer(in: replica) { try $0.pinChanges($1) }
    }
}
