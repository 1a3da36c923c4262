package import RoostCore
package import RoostModel

/// Adds a scheduled message, or replaces one.
package struct ScheduleCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    var message: ScheduledMessage
    /// Whether the caller has found an earlier version of the message. The command is refused with `conflict` if that
    /// no longer holds, because the earlier version may have been sent meanwhile.
    var replaces: Bool
    /// The protocol version whose rules apply. From version 6 on, a new message is refused if its id is in use.
    var revision: UInt16 = 6

    package init(_ message: ScheduledMessage, replaces: Bool) {
        self.message = message
        self.replaces = replaces
    }

    package static let tag: CommandTag = CommandTag(118, "schedule")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(6, CommandTag(124, "schedule6"))]
    static var firstRevision: UInt16 { 5 }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(message.send.conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? {
        (message.send.conversation, message.send.sender)
    }
    /// The send whose id must still be unused. A delayed copy of a request can reach the log after its message was
    /// sent, and must not schedule that message again.
    package var plannedSend: SendCommand? { revision >= 6 && !replaces ? message.send : nil }
    package static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.replaces) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let key = message.key
        let former = state.scheduledMessage(message.key)
        guard let position = state.position(of: key.conversation), !state.conversations[position].isDeleted,
            state.conversations[position].members.isCurrentOrFormer(key.sender)
        else { return .rejected(.noConversation(key.conversation)) }
        guard replaces == (former != nil) else { return .rejected(.conflict) }
        let own = state.scheduledMessages(of: key.sender)
        let growth = message.bytes - (former?.bytes ?? 0)
        guard replaces || own.count < ScheduledMessage.maxOfUser,
            own.reduce(growth, { $0 + $1.bytes }) <= ScheduledMessage.maxBytesOfUser,
            state.scheduledMessages.reduce(growth, { $0 + $1.bytes }) <= ScheduledMessage.maxBytes
        else { return .rejected(.limitExceeded) }
        state.setScheduled(key, to: message, into: &output)
        return .done
    }
}

/// Deletes a scheduled message. The command is refused with `unknownMessage` if there is none.
package struct UnscheduleCommand: Sendable, Equatable, StoredCommand, WireRecord {
    var key: ScheduledMessage.Key

    package init(_ key: ScheduledMessage.Key) { self.key = key }

    package static let tag: CommandTag = CommandTag(119, "unschedule")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(key.conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (key.conversation, key.sender) }
    package static var fields: some WireFields<Self> { FieldList({ $0.key }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.scheduledMessage(key) != nil else { return .rejected(.unknownMessage) }
        state.setScheduled(key, to: nil, into: &output)
        return .done
    }
}

/// Records that one version of a scheduled message could not be sent, or that it keeps waiting under the new id that a
/// restore has given the cluster.
struct SettleScheduledCommand: Sendable, Equatable, StoredCommand, WireRecord {
    var key: ScheduledMessage.Key
    var version: Int64
    var failure: Rejection?
    var cluster: UUID128

    static let tag: CommandTag = CommandTag(120, "settleScheduled")
    var home: HomePartition { .of(key.conversation) }
    var loads: (conversation: ConversationID, user: UserID)? { (key.conversation, key.sender) }
    static var fields: some WireFields<Self> { FieldList({ ($0.key, $0.version, $0.failure, $0.cluster) }, Self.init) }

    func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var message = state.scheduledMessage(key), message.changedAt == version else { return .done }
        message.failure = failure
        message.cluster = cluster
        state.setScheduled(key, to: message, into: &output)
        return .done
    }
}
