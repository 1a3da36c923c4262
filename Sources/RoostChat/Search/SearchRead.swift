internal import NIOCore
package import RoostCore
package import RoostModel

/// Finds messages that `user` may read. Every word of `text` must be a prefix of a word in the message.
package struct SearchRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var text: String
    package var user: UserID
    /// Nil searches all of the user's conversations.
    package var conversation: ConversationID?
    /// Only what was sent earlier; microseconds since 1970.
    package var before: Int64
    package var limit: UInt32
    package init(for text: String, by user: UserID, in conversation: ConversationID?, before: Int64, limit: UInt32) {
        self.text = text
        self.user = user
        self.conversation = conversation
        self.before = before
        self.limit = limit
    }

    package typealias Answer = SearchPage
    static var tag: UInt8 { 40 }
    var home: HomePartition { conversation.map { .of($0) } ?? .given }
    package var request: ReadRequest { .search(self) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.text, $0.user, $0.conversation, $0.before, $0.limit) }, Self.init)
    }
}

package struct SearchPage: Sendable, Equatable, WireRecord {
    /// Newest first.
    package var messages: [Message]
    /// The search is complete back to this time. Nil if there are no older results.
    package var reached: Int64?
    package init(messages: [Message] = [], reached: Int64? = nil) {
        self.messages = messages
        self.reached = reached
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.messages, $0.reached) }, Self.init) }
}
