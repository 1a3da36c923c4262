package import RoostCore
package import RoostModel
internal import RoostProtocol

enum NotificationsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [SetNotifyCommand.self, MarkUnreadCommand.self]
    static let reads: [any DeclaredRead.Type] = [NotifyPreferencesRead.self, NoticesRead.self]
}

/// Sets a member's notification level for one conversation. With a level of nil, the level of their account applies.
package struct SetNotifyCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var level: NotifyLevel?

    package init(_ conversation: ConversationID, of user: UserID, to level: NotifyLevel?) {
        self.conversation = conversation
        self.user = user
        self.level = level
    }

    package static let tag: CommandTag = CommandTag(117, "setNotify")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.level) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation),
            state.conversations[position].members.isCurrentOrFormer(user)
        else { return .rejected(.noConversation(conversation)) }
        var settings = state.conversations[position].members.settings(of: user)
        settings.notify = level
        state.set(settings, of: user, at: position, into: &output)
        return .done
    }
}

extension ConversationState {
    /// The most members of a private group without a name that notifies as a direct conversation does.
    static let maxOfGroupChat: Int = 9

    /// Whether the conversation is a private group without a name. A view lacks the other members, so it cannot tell
    /// whether that group is small enough to be a *group chat*, a direct conversation of several people.
    var isUnnamedPrivateGroup: Bool { type == .group && name == nil && !isOpen }

    /// Returns the notification level that applies to a member in this conversation, given the level of their account.
    func notifyLevel(of user: UserID, inAccount usual: NotifyLevel) -> NotifyLevel {
        if isDirect { return .all }
        let isGroupChat = isUnnamedPrivateGroup && members.count <= Self.maxOfGroupChat
        return members.settings(of: user).notify ?? (isGroupChat ? .all : usual)
    }
}

extension ConversationSnapshot {
    /// Whether this is a small private group without a name, which notifies as a direct conversation does.
    package var isGroupChat: Bool {
        type == .group && name == nil && access?.rules.visibility != .open
            && memberCount <= ConversationState.maxOfGroupChat
    }
}
