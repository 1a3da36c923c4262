package import RoostCore
internal import RoostModel

/// An event that a former member is not sent, although it has changed a message that they can read.
package struct WithheldChange: Sendable, Equatable, WireRecord {
    package var seq: UInt64
    package var target: UInt64
    /// The seq of the first message of the changed message's thread, or 0 if it is in no thread.
    package var root: UInt64

    package init(seq: UInt64, target: UInt64, root: UInt64) {
        self.seq = seq
        self.target = target
        self.root = root
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.seq, $0.target, $0.root) }, Self.init) }
}

/// Reads the next events that a device has not received, for a session that is sent new copies of changed messages
/// (`features=state`).
///
/// A former member's cursor skips the events after they have left. So this read also returns those of the skipped
/// events that have changed a message which the user can read, and for which the session needs a new copy.
package struct UpdatingBacklogRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Page: Sendable, Equatable, WireRecord {
        package var backlog: Backlog
        package var withheld: [WithheldChange]

        package init(_ backlog: Backlog, withheld: [WithheldChange]) {
            self.backlog = backlog
            self.withheld = withheld
        }

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.backlog, $0.withheld) }) { Self($0, withheld: $1) }
        }
    }

    /// The most withheld events that one read looks at.
    private static let maxEvents: UInt64 = 16_384

    package var read: BacklogRead
    package init(_ read: BacklogRead) { self.read = read }

    static var tag: UInt8 { 244 }
    var home: HomePartition { read.home }
    var needs: StateNeeds { read.needs }
    package static var fields: some WireFields<Self> { FieldList({ $0.read }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Page> {
        let reader: ConversationReader? = replica.state.viewing(read.conversation, as: read.user) {
            $0.members.isCurrent(read.user) ? nil : ConversationReader(of: $0, for: read.user, in: replica)
        }
        return read.answer(in: replica).then { backlog in
            guard let reader, backlog.through > reader.changesEnd else { return .answer(Page(backlog, withheld: [])) }
            return .lookUp(for: read.user, .messages(in: [read.conversation])) {
                try addWithheld(to: backlog, for: reader, from: $0)
            }
        }
    }

    private func addWithheld(to backlog: Backlog, for reader: ConversationReader, from store: any ChatStore) throws
        -> Page
    {
        let start = try store.lastSeq(
            partition: reader.partition, conversation: read.conversation, sentBefore: read.since)
        let after = min(max(read.after, reader.changesEnd, start), backlog.through)
        let through = after + min(backlog.through - after, Self.maxEvents)
        let found = try store.changes(
            withheldFrom: reader, after: after, through: through, limit: Int(read.limit))
        var page = Page(backlog, withheld: found)
        page.backlog.through = found.count < read.limit ? through : found.last?.seq ?? through
        return page
    }
}
