internal import NIOCore
public import RoostModel

/// Forwards messages. A forwarded message has the content, the files, the link preview and the poll's options of the
/// original. No file is uploaded again.
extension RoostSession {
    public func forward(_ message: Message, to target: SendTarget) async throws(RoostError) -> Accepted {
        guard message.change == nil, message.state?.isDeleted != true else { throw Self.nothingToForward }
        let original = message.details ?? MessageDetails()
        return try await forward(
            message.content, message.type, original.attachments, original.poll, original.preview, to: target)
    }

    public func forward(_ message: StoredMessage, to target: SendTarget) async throws(RoostError) -> Accepted {
        guard !message.isDeleted else { throw Self.nothingToForward }
        let content = ByteBuffer(bytes: try APICoding.encode(message.content))
        return try await forward(content, message.type, message.attachments, message.poll, message.preview, to: target)
    }

    private func forward(
        _ content: ByteBuffer, _ type: String, _ files: [Attachment], _ poll: Poll?, _ preview: LinkPreview?,
        to target: SendTarget
    ) async throws(RoostError) -> Accepted {
        var details = MessageDetails(attachments: files, isForwarded: true)
        details.poll = poll
        details.preview = preview
        return try await submit(content: content, type: type, to: target, details: details).accepted()
    }

    private static let nothingToForward = RoostError(.unknownMessage, "a change or a deleted message has no content")
}
