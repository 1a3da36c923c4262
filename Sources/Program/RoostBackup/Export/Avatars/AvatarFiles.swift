internal import RoostChat
internal import RoostModel

extension DataClient {
    /// Describes the photo of a person or a group for an export. Returns nil unless the avatar names a file that the
    /// cluster has.
    func photo(of avatar: String?) async throws -> MessageLine.File? {
        guard let id = FileID(avatar: avatar) else { return nil }
        do {
            let file: Attachment = try await ask(AnnouncementRead(of: id))
            return MessageLine.File(
                fileId: id.description, name: file.name, type: file.type, size: file.size, width: file.width,
                height: file.height, preview: file.preview)
        } catch let refusal as Refusal where refusal.status == 404 {
            return nil
        }
    }
}

extension Import {
    /// Uploads the photo that an avatar names, if the export has it.
    func addPhoto(_ avatar: String?, of owner: AvatarOwner, by user: UserID, line: Int) async throws {
        guard let photo = FileID(avatar: avatar).flatMap({ file.photos[$0] }) else { return }
        for archive in blobArchives {
            try await archive.import([photo], for: owner.use, by: user, line: line, in: self)
        }
    }
}
