package import RoostCore
package import RoostModel

/// A scheduled message is a row until the send that `ScheduleDuty` proposes replaces it. See
/// docs/internals/decisions/0071-scheduled-messages.md.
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

    /// Nil unless a scheduled message holds the file for this use. Only its sender may read the file then.
    func standing(ofScheduled file: FileID, _ use: FileUse, for reader: UserID?) -> FileUsesRead.Standing? {
        let key = ScheduledMessage.Key(sender: use.sender, conversation: use.conversation, id: use.message)
        guard scheduledMessage(key)?.send.details?.usedFiles.contains(file) == true else { return nil }
        return reader == nil || reader == use.sender ? .readable : .hidden
    }
}

/// A page of a partition's scheduled messages, by their keys. Those of one user always fit into one page.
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
