package import NIOCore
package import RoostModel

/// Tells a session the current state of a conversation, or that its user has left the conversation.
package struct ConversationFrame: TextFrame, Sendable {
    var conversation: ConversationID
    /// The conversation in the same JSON as the HTTP API returns. It is nil if the user has left.
    var description: ByteBuffer?
    /// The user's own settings for the conversation. They are set only if the user has left.
    private var settings: MemberSettings?
    /// The revision of `settings`.
    private var revision: UInt64?
    /// The seq (position in the conversation) of the last event that `description` reflects.
    package private(set) var lastSeq: UInt64 = .max
    /// Whether the members' profiles in `description` may be old or missing, because a partition that stores them could
    /// not be reached.
    package var hasOldProfiles: Bool = false
    /// Whether the user has marked the conversation as unread.
    package var isMarkedUnread: Bool = false
    package var hasLeft: Bool { description == nil }

    package init(_ conversation: ConversationID, _ description: ByteBuffer, lastSeq: UInt64) {
        self.conversation = conversation
        self.description = description
        self.lastSeq = lastSeq
    }

    package init(left conversation: ConversationID, settings: MemberSettings?, revision: UInt64?) {
        self.conversation = conversation
        self.settings = settings
        self.revision = revision
    }

    package var op: String { "conversation" }

    init(_ json: JSONObject) throws(FrameError) {
        conversation = try json.required("conversation", "an object with an id") { try? $0.object?.optional("id") }
        if try json.optional("left") != true { description = try json.optional("conversation") }
    }

    package func writeFields(to json: inout JSONText) {
        if let description { return json.field("conversation", description) }
        json.object("conversation") {
            $0.field("id", conversation)
            $0.field("revision", ifPresent: revision)
            settings?.writeFields(to: &$0)
            if settings?.isGone == true, !conversation.isDerived { $0.field("deleted", true) }
        }
        json.field("left", true)
    }
}
