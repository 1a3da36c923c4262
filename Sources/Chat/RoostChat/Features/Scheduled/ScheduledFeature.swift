package import RoostCore
package import RoostModel

/// Lets users schedule messages. A scheduled message is stored as a row until it is due. The leader's `ScheduleDuty`
/// then sends it, which deletes the row.
///
/// The row is in the conversation's partition, and the send names the row's version. So one log orders every race
/// between sending, changing and deleting, and the message comes exactly once. The log refuses a new row whose id a
/// message has, because a delayed request may arrive that late.
///
/// A row names the cluster's id, because a restore or a recovery changes that id and may bring back a row that was
/// sent. The leader lets such a row fail if it is due, and otherwise writes the new id into it. Imported rows name no
/// id, and are treated alike.
enum ScheduledFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ScheduleCommand.self, UnscheduleCommand.self, SettleScheduledCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [ScheduledRead.self]
    static let rows: [any TableRow.Type] = [ScheduledMessage.self]
    static let extensions: [any MessageExtension.Type] = [ScheduledExtension.self]

    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        state.dropScheduled(into: &output) { $0.sender == user }
    }
}

private enum ScheduledExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [ScheduledLabel.self] }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        guard send.change == nil, send.details?.isScheduled == true else { return }
        state.setScheduled(send.scheduleKey, to: nil, into: &output)
    }
}

extension ScheduledLabel: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ $0.version }, Self.init) }
}

extension PartitionState {
    /// Whether the send was made from a scheduled message that has been changed or deleted since.
    func isWithdrawn(_ send: SendCommand) -> Bool {
        guard let label = send.details?.extensions[ScheduledLabel.self], send.change == nil else { return false }
        return scheduledMessage(send.scheduleKey)?.changedAt != label.version
    }

    /// Returns whether `reader` may read a file that is attached to a scheduled message, which only its sender may.
    /// Returns nil if `use` names no scheduled message with this file.
    func standing(ofScheduled file: FileID, _ use: FileUse, for reader: UserID?) -> FileUsesRead.Standing? {
        let key = ScheduledMessage.Key(sender: use.sender, conversation: use.conversation, id: use.message)
        guard scheduledMessage(key)?.send.details?.usedFiles.contains(file) == true else { return nil }
        return reader == nil || reader == use.sender ? .readable : .hidden
    }
}

/// Returns a page of a partition's scheduled messages, sorted by key. The messages of one user always fit into one
/// page.
package struct ScheduledRead: Sendable, Equatable, DeclaredRead, WireRecord {
    var user: UserID?
    var conversation: ConversationID?
    var after: ScheduledMessage.Key?

    package init(of user: UserID?, in conversation: ConversationID? = nil, after: ScheduledMessage.Key? = nil) {
        self.user = user
        self.conversation = conversation
        self.after = after
    }

    static var tag: UInt8 { 66 }
    static var isExport: Bool { true }
    var home: HomePartition { conversation.map { .of($0) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation, $0.after) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ScheduledMessage]> {
        var page = [ScheduledMessage]()
        var room = ScheduledMessage.maxBytesOfUser
        for row in user.map(replica.state.scheduledMessages(of:)) ?? replica.state.scheduledMessages[...] {
            if let after, row.key <= after { continue }
            if let conversation, row.send.conversation != conversation { continue }
            room -= row.bytes
            if room < 0 { break }
            page.append(row)
        }
        return .answer(page)
    }
}
