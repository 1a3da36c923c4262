package import RoostModel

/// Whose picture an avatar is.
package enum AvatarOwner: Sendable, Equatable {
    case user(UserID)
    case conversation(ConversationID)

    /// An avatar uses its file as a message does. No message has this sender, and the use lies in the owner's partition.
    package var use: FileUse {
        switch self {
        case .user(let user):
            FileUse(conversation: ConversationID(user.uuid), sender: .everybody, message: MessageID(user.uuid))
        case .conversation(let id): FileUse(conversation: id, sender: .everybody, message: MessageID(.zero))
        }
    }

    /// Nil for the use by a message.
    package init?(_ use: FileUse) {
        guard use.sender == .everybody else { return nil }
        self = use.message.uuid == .zero ? .conversation(use.conversation) : .user(UserID(use.message.uuid))
    }

    /// Every user who knows the id may read a file while it is an avatar.
    func standing(of file: FileID, in state: PartitionState) -> FileUsesRead.Standing {
        let avatar: String?
        switch self {
        case .user(let user):
            if state.account(user)?.isDeleted == true { return .gone }
            avatar = state.account(user)?.profile.avatar
        case .conversation(let id):
            guard state.memberCount(of: id) > 0 else { return .gone }
            avatar = state.position(of: id).flatMap { state.conversations[$0].avatar }
        }
        return FileID(avatar: avatar) == file ? .readable : .unsent
    }
}
