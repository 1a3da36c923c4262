package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// Tells a partition that its conversations look different because of a change in a member's account, which another
/// partition holds. The command changes nothing but the journals, from which clients' lists and sessions learn what is
/// out of date.
package struct TouchConversationsCommand: Sendable, Hashable, StoredCommand, WireRecord {
    package enum Cause: UInt8, Sendable, CaseIterable, WireTag {
        /// The user has a new public profile, or hides or shows their receipts. All members see that.
        case profile = 1
        /// The user has blocked or unblocked somebody, which changes their own counts of mentions.
        case blocks = 2
        /// The user was disabled or enabled. That changes whether they count for the ticks which show others that a
        /// message was delivered or read.
        case ticks = 3
    }

    package var partition: PartitionID
    package var user: UserID
    package var cause: Cause

    package init(of user: UserID, in partition: PartitionID, cause: Cause) {
        self.user = user
        self.partition = partition
        self.cause = cause
    }

    package static let tag: CommandTag = CommandTag(181, "touchConversations")
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.partition, $0.cause) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let conversations = state.touchConversations(of: user, cause: cause)
        switch cause {
        case .ticks:
            for id in conversations { state.journal.noteMarks(in: id) }
            state.news.note(MemberChange(user: user, part: .receipts), in: conversations, at: state.appliedIndex)
        case .profile:
            state.news.note(MemberChange(user: user, part: .profile), in: conversations, at: state.appliedIndex)
            state.journal.renamedAt = state.lastStamp
        case .blocks: output.outdated += conversations.map { ($0, user, .counts) }
        }
        return .done
    }
}

extension PartitionState {
    /// Records the change in the journal, and returns the user's conversations that look different. A change of blocks
    /// shows only to the user, and the other causes show to all members.
    func touchConversations(of user: UserID, cause: TouchConversationsCommand.Cause) -> [ConversationID] {
        var touched: [ConversationID] = []
        forEachConversation(of: user) { conversation in
            let isMember = conversation.members.isCurrent(user)
            switch cause {
            case .profile, .ticks:
                if isMember { journal.noteProfile(in: conversation.id) }
                // The messages of a former member still show their name.
                touched.append(conversation.id)
            case .blocks:
                guard isMember, conversation.mayHaveUnread(for: user) else { return }
                journal.note(conversation.id, for: user)
                if !conversation.isHidden(from: user) { touched.append(conversation.id) }
            }
        }
        return touched
    }
}

extension AccountChange {
    /// Whether other users' lists of conversations show this change.
    package var touchesConversations: Bool {
        switch self {
        case .profile(let profile): profile.isPublic
        case .deleted, .disabled, .block, .unblock: true
        default: false
        }
    }
}
