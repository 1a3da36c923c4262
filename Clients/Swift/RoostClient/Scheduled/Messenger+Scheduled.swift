public import Foundation
internal import NIOCore
public import RoostModel

/// The cluster keeps scheduled messages, so these methods need a connection. They work like the methods of
/// `RoostClient` with the same names.
extension Messenger {
    public func scheduledMessages() async throws(RoostError) -> ScheduledList {
        try await call { client, token throws(RoostError) in try await client.scheduledMessages(token: token) }
    }

    @discardableResult
    public func reschedule(
        _ message: ScheduledMessage, at time: Date? = nil, content: JSONValue? = nil, mentions: [UserID]? = nil
    ) async throws(RoostError) -> ScheduledMessage {
        try await call { client, token throws(RoostError) in
            try await client.reschedule(message, at: time, content: content, mentions: mentions, token: token)
        }
    }

    public func unschedule(_ message: ScheduledMessage) async throws(RoostError) {
        try await call { client, token throws(RoostError) in try await client.unschedule(message, token: token) }
    }
}

extension LiveChat {
    /// Uploads the files now, and has the cluster send the message later. Unlike `send`, this needs a connection.
    /// - Parameter time: when to send the message, by the cluster's clock. To send after a delay, add that to
    ///   `Messenger.now`.
    @discardableResult
    public func schedule(
        _ text: String, at time: Date, type: String = "text", replyTo: ChatMessage? = nil, mentions: [UserID] = [],
        files: [OutgoingFile] = [], meta: JSONValue? = nil, ttl: UInt32? = nil, isSilent: Bool = false,
        thread: UInt64? = nil, alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) async throws(RoostError) -> ScheduledMessage {
        var details = MessageDetails(replyTo: replyTo.flatMap(seq), mentions: mentions, isSilent: isSilent, ttl: ttl)
        guard replyTo == nil || details.replyTo != nil else { throw ChatState.notSent }
        details.thread = ThreadReply(thread, alsoInMain: alsoInMain)
        details.poll = poll
        details.preview = preview
        if let meta { details.meta = ByteBuffer(bytes: try APICoding.encode(meta)) }
        for file in files {
            let attachment = try await messenger.call { client, token throws(RoostError) in
                try await client.upload(
                    Array(file.data), name: file.name, type: file.type, width: file.width, height: file.height,
                    preview: file.preview, duration: file.duration, waveform: file.waveform, token: token)
            }
            details.attachments.append(attachment)
        }
        return try await messenger.call { [details] client, token throws(RoostError) in
            try await client.schedule(
                content: .string(text), type: type, details: details, in: id, at: time, token: token)
        }
    }
}
