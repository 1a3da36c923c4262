package import RoostChat
internal import RoostHTTPServer
package import RoostModel
internal import RoostNode

extension NodeService {
    /// Runs `change`, which sets the avatar of a user or a conversation. An uploaded picture is marked as in use before
    /// the change, so that it is not deleted. The former picture is released after the change.
    /// - Parameter avatar: the new avatar. `nil` keeps the current one, and `.some(nil)` removes it.
    package func changing(
        avatar: String??, of owner: AvatarOwner, by user: UserID, _ change: () async throws -> Void
    ) async throws {
        guard let avatar else { return try await change() }
        let file = FileID(avatar: avatar)
        let former = FileID(avatar: try await self.avatar(of: owner))
        guard file != former else { return try await change() }
        var ended: [FileUse] = []
        if let former {
            let uses = try await ask(FilesRead(among: [former])).flatMap(\.uses)
            ended = uses.filter { AvatarOwner($0) == owner }
        }
        if let file {
            let isImage = try await ask(FileRead(file, for: user)).type.lowercased().hasPrefix("image/")
            // Only the user's own upload is allowed. Somebody else's picture would become public, and would outlive the
            // message that it was attached to.
            guard isImage, try await ask(FilesRead(among: [file])).first?.owner == user else {
                throw Problem.invalid("avatar must name an image that you have uploaded")
            }
            try await apply(FileCommand(file, .use(owner.use)))
        }
        try await change()
        // If the release is lost, the periodic sweep for unused files finds the picture later.
        if let former, !ended.isEmpty { _ = await propose(Command(FileCommand(former, .release(ended)))) }
    }

    private func avatar(of owner: AvatarOwner) async throws -> String? {
        switch owner {
        case .user(let user): try await ask(AccountRead(user))?.profile.avatar
        case .conversation(let id): try await ask(ConversationRead(id, for: nil))?.avatar
        }
    }
}
