package import RoostCore
package import RoostModel

/// Erases the names, texts and secrets that the features keep about a deleted account in one partition.
package struct EraseAccountCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var partition: PartitionID
    package init(_ user: UserID, in partition: PartitionID) {
        self.user = user
        self.partition = partition
    }

    package static let tag = CommandTag(80, "eraseAccount")
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.partition) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard state.account(user)?.isDeleted != false else { return .rejected(.invalid) }
        for feature in Features.all { feature.erase(user, from: &state, into: &output) }
        return .done
    }
}

/// Erases the names of a deleted user's devices from a range of a conversation's events. Each event is *signed* with
/// the name of the device that sent it, and this command replaces that name with `DeviceID.erased`.
package struct UnsignCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var conversation: ConversationID
    /// The range has the events above this seq, and up to `through`.
    package var after: UInt64
    package var through: UInt64
    package init(_ user: UserID, in conversation: ConversationID, after: UInt64, through: UInt64) {
        self.user = user
        self.conversation = conversation
        self.after = after
        self.through = through
    }

    package static let tag = CommandTag(81, "unsign")
    package var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.conversation, $0.after, $0.through) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.summaries.forget(conversation)
        if !state.limits.planted.contains(.signaturesKept) { output.changes.append(.unsigned(self)) }
        return .done
    }
}

extension DeviceID {
    /// The name that replaces the sending device in the events of a deleted account.
    package static let erased = DeviceID(validated: "erased")
}
