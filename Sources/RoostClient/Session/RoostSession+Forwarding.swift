internal import NIOCore
public import RoostModel

/// A forwarded message has the content and the files of the original. No file is uploaded again.
extension RoostSession {
    public func forward(_ message: Message, to target: SendTarget) async throws(RoostError) -> Accepted {
        guard message.change == nil, message.state?.isDeleted != true else { throw Self.nothingToForward }
        return try await forward(message.content, message.type, message.details?.attachments ?? [], to: target)
    }

    public func forward(_ message: StoredMessage, to target: SendTarget) async throws(RoostError) -> Accepted {
        guard !message.isDeleted else { throw Self.nothingToForward }
        let content = ByteBuffer(bytes: try APICoding.encode(message.content))
        return try await forward(content, message.type, message.attachments, to: target)
    }

    private func forward(_ content: ByteBuffer, _ type: String, _ files: [Attachment], to target: SendTarget)
        async throws(RoostError) -> Accepted
    {
        let details = MessageDetails(attachments: files, isForwarded: true)
        return try await submit(content: content, type: type, to: target, details: details).accepted()
    }

    private static let nothingToForward = RoostError(.unknownMessage, "a change or a deleted message has no content")
}
