package import RoostCore
package import RoostModel

/// Returns the partition's reports of messages to an operator, the oldest first.
package struct ReportsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 31 }

    package func answer(in replica: ReplicaView) -> ReadStep<[MessageReport]> { .answer(replica.state.reports) }
}

/// Returns a reported message to an operator as it is now, even if its reporters can no longer read it. The result is
/// nil if the message has no open report, or retention has removed it.
package struct ReportedMessageRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64

    package init(_ seq: UInt64, of conversation: ConversationID) {
        self.conversation = conversation
        self.seq = seq
    }

    static var tag: UInt8 { 185 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: nil) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }) { Self($1, of: $0) } }

    package func answer(in replica: ReplicaView) -> ReadStep<Message?> {
        guard replica.state.reports.contains(where: { $0.conversation == conversation && $0.seq == seq }),
            seq > replica.state.retention(of: conversation).floor
        else { return .answer(nil) }
        var query = MessageQuery(
            partition: replica.partition, conversation: conversation, wanted: .messages(for: nil), at: replica.time,
            after: seq - 1, before: seq + 1, limit: 1, maxBytes: .max)
        query.maxRevision = .max
        return .lookUp(for: nil, .messages(in: [conversation])) { [query] in try $0.page(query).messages.first?.message
        }
    }
}
