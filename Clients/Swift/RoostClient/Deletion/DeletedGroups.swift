public import RoostModel

extension RoostClient {
    /// Deletes a group or channel for everybody, with its messages and files. Only its owner may do this.
    public func deleteGroup(_ id: ConversationID, token: String) async throws(RoostError) {
        try await submit("DELETE", "/api/conversations/\(id)", [:], token, repeatable: false)
    }
}

extension Messenger {
    /// Deletes a group or channel that the user owns, and drops it from `conversations` and from the store.
    public func deleteGroup(_ id: ConversationID) async throws(RoostError) {
        try await call { client, token throws(RoostError) in try await client.deleteGroup(id, token: token) }
        change { $0.receive(ConversationRecord(deleted: id)) }
    }
}

extension ConversationRecord {
    /// Creates the marker that is all that a device keeps of a deleted group. It keeps a late copy of the group or of a
    /// message from bringing the group back.
    init(deleted id: ConversationID) {
        self.init(id: id)
        name = "Deleted group"
        left = true
        deleted = true
        revision = 0
        clearedTo = Message.seqs.upperBound
    }

    var isDeleted: Bool { deleted == true }
}
