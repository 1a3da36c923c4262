package import NIOCore
package import RoostModel

/// A conversation as it is now.
package struct ConversationFrame: TextFrame, Sendable {
    var conversation: ConversationID
    /// The same JSON as over HTTP. It is nil if the user has left.
    var description: ByteBuffer?
    /// What a user who has left has set for it.
    private var settings: MemberSettings?
    /// The revision of those settings.
    private var revision: UInt64?
    /// The last event that the description includes.
    package private(set) var lastSeq: UInt64 = .max
    /// A partition could not be asked for its members' profiles, so these may be old or missing.
    package var hasOldProfiles: Bool = false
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
