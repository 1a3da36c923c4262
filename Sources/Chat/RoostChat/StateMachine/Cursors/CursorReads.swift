package import RoostCore
package import RoostModel

/// Returns to an operator a page of a conversation's current and former members, with their devices' *cursors*: the
/// last seq that each device has acknowledged.
package struct CursorsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var after: UserID?
    package init(in conversation: ConversationID, after: UserID?) {
        self.conversation = conversation
        self.after = after
    }

    static var tag: UInt8 { 10 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: nil) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.after) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ConversationCursors?> {
        let found = replica.state.conversation(conversation, everyoneAfter: after, limit: ReadLimits.members)
        return .answer(found.map { ConversationCursors(conversation: $0.0, cursors: $0.1) })
    }
}

package struct ConversationCursors: Sendable, Equatable, WireRecord {
    package var conversation: ConversationSnapshot
    package var cursors: [CursorAdvance]

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.cursors) }, Self.init) }
}

/// Returns for each of the user's devices how many messages of the partition it has not acknowledged.
package struct UnacknowledgedRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var devices: [DeviceRecord]
    package init(by user: UserID, devices: [DeviceRecord]) {
        self.user = user
        self.devices = devices
    }

    static var tag: UInt8 { 12 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.devices) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[DevicePending]> {
        .answer(
            devices.map { DevicePending(device: $0.device, count: replica.state.lacks(user, $0).values.reduce(0, +)) })
    }
}

package struct DevicePending: Sendable, Equatable, WireRecord {
    package var device: DeviceID
    package var count: UInt64

    package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.count) }, Self.init) }
}

/// Returns to an operator, for each conversation, the most messages that any one of the user's devices has not
/// acknowledged.
package struct BacklogSizesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var devices: [DeviceRecord]
    package var conversations: [ConversationID]
    package init(of user: UserID, _ devices: [DeviceRecord], in conversations: [ConversationID]) {
        self.user = user
        self.devices = devices
        self.conversations = conversations
    }

    static var tag: UInt8 { 34 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.devices, $0.conversations) }) { Self(of: $0, $1, in: $2) }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[BacklogSize]> {
        let lacks = devices.map { replica.state.lacks(user, $0) }
        return .answer(
            conversations.map { id in BacklogSize(conversation: id, count: lacks.lazy.map { $0[id] ?? 0 }.max() ?? 0) })
    }
}

package struct BacklogSize: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var count: UInt64

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.count) }, Self.init) }
}

extension PartitionState {
    /// Returns how many messages and changes a device has not acknowledged in each conversation.
    fileprivate func lacks(_ user: UserID, _ device: DeviceRecord) -> [ConversationID: UInt64] {
        var counts: [ConversationID: UInt64] = [:]
        for unread in self.unread(
            user: user, device: device.device,
            initialCursor: { initialCursor(of: $0, for: user, startAt: device.startAt) ?? 0 })
        {
            for range in readable(user, unread.conversation, after: unread.cursor) {
                counts[unread.conversation, default: 0] += (range.through ?? unread.head) - range.after
            }
        }
        return counts
    }
}
