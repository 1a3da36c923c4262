internal import NIOCore
package import RoostCore
package import RoostModel

/// A step through what a user may read in a partition: conversation after conversation, each from its oldest wanted message
/// on. Small steps, so that others' work passes between them.
package struct SyncRequest: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Place: Sendable, Hashable {
        package var conversation: ConversationID
        /// The last seq already read.
        package var seq: UInt64
        package init(conversation: ConversationID, seq: UInt64) {
            self.conversation = conversation
            self.seq = seq
        }
    }
    package var user: UserID
    /// Only messages sent after this, in microseconds since 1970.
    package var after: Int64
    /// Only messages sent up to this time. Nil means now.
    package var through: Int64?
    /// Where the step begins; nil: with the first conversation.
    package var place: Place?
    /// Only these conversations. Empty means all.
    package var conversations: [ConversationID]
    /// Messages; 0 asks only whether there may be some.
    package var limit: UInt32
    package init(
        user: UserID, after: Int64, through: Int64? = nil, place: Place? = nil, conversations: [ConversationID] = [],
        limit: UInt32
    ) {
        self.user = user
        self.after = after
        self.through = through
        self.place = place
        self.conversations = conversations
        self.limit = limit
    }

    package typealias Answer = SyncReply
    static var tag: UInt8 { 8 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .sync(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.after, $0.through, $0.place, $0.conversations, $0.limit) }, Self.init)
    }
}

package struct SyncReply: Sendable, Equatable, WireRecord {
    package var messages: [Message]
    /// The request's `through`, or the newest message's time. Future messages have a later time.
    package var through: Int64
    /// Where the next step begins; nil: nothing is left up to `through`.
    package var next: SyncRequest.Place?
    package init(messages: [Message], through: Int64, next: SyncRequest.Place?) {
        self.messages = messages
        self.through = through
        self.next = next
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.messages, $0.through, $0.next) }, Self.init) }
}

extension SyncRequest.Place: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }
}
