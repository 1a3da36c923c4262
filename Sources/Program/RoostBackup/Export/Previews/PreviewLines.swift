internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// Exports and imports link previews. The line of a message with a preview describes the preview's picture like an
/// attachment, because an import must upload that picture again.
struct PreviewLines: LineExtension {
    private struct Given: LineFields {
        var previewFile: MessageLine.File?
    }

    let messageFields: [String] = ["preview", "preview_file"]

    func fields(of message: Message, for reader: UserID?, from client: DataClient) async throws -> JSONText? {
        guard let file = message.details?.preview?.file else { return nil }
        do {
            let picture: Attachment = try await client.ask(AnnouncementRead(of: file))
            return .object { $0.field("preview_file", picture) }
        } catch let refusal as DataClient.Refusal where refusal.status == 404 {
            return nil
        }
    }

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        let given = try Given(line)
        try item.read(LinkPreview.self, in: line)
        guard let picture = try given.previewFile?.attachment(in: "preview_file") else {
            guard item.details.preview?.file != nil else { return }
            item.details.preview?.file = nil
            return item.notes.append((.attachments, "preview.file_id is left out, because preview_file is missing"))
        }
        try given.require(picture.file == item.details.preview?.file, "preview_file.file_id must be preview.file_id")
        try given.require(picture.type.lowercased().hasPrefix("image/"), "preview_file.type must begin with image/")
        item.pictures.append(picture)
    }
}
