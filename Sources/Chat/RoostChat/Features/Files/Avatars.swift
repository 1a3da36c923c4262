package import RoostModel

/// The user or conversation whose picture an avatar is.
package enum AvatarOwner: Sendable, Equatable {
    case user(UserID)
    case conversation(ConversationID)

    /// The record that keeps the avatar's file in use, in the same form as for a message with an attachment. Its sender
    /// is `UserID.everybody`, which no message has. Its conversation id maps to the partition of the avatar's owner.
    package var use: FileUse {
        switch self {
        case .user(let user):
            FileUse(conversation: ConversationID(user.uuid), sender: .everybody, message: MessageID(user.uuid))
        case .conversation(let id): FileUse(conversation: id, sender: .everybody, message: MessageID(.zero))
        }
    }

    /// Finds the owner from the record of a use. Returns nil if a message uses the file, and not an avatar.
    package init?(_ use: FileUse) {
        guard use.sender == .everybody else { return nil }
        self = use.message.uuid == .zero ? .conversation(use.conversation) : .user(UserID(use.message.uuid))
    }

    /// Returns whether the file is the owner's current avatar (`readable`), is not (`unsent`), or the owner no longer
    /// exists (`gone`). While a file is an avatar, every user who knows its id may read it.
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
