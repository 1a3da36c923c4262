public import Foundation
internal import NIOCore
public import RoostModel
internal import RoostProtocol

/// Requests for scheduled messages.
extension RoostClient {
    /// Has the cluster send a message later, whether or not the user is connected then.
    /// - Parameters:
    ///   - time: when to send the message, by the cluster's clock. It may be from a minute ago to 366 days ahead.
    ///   - id: the message's id. Passing one makes a retry safe, because the request replaces any scheduled message
    ///     with this id.
    @discardableResult
    public func schedule(
        content: JSONValue, type: String = "text", details: MessageDetails? = nil, in conversation: ConversationID,
        at time: Date, id: MessageID? = nil, token: String
    ) async throws(RoostError) -> ScheduledMessage {
        let bytes = ByteBuffer(bytes: try APICoding.encode(content))
        let send = ClientSend(id: nil, conversation: nil, type: type, content: bytes, details: details)
        guard var fields = try? APICoding.value([String: JSONValue].self, of: send.text) else {
            throw RoostError(.invalidJSON, "meta must be a JSON object")
        }
        fields["op"] = nil
        let message = ScheduledMessage(
            id: id ?? ClientIDs.message(), conversation: conversation, at: time, error: nil, fields: fields)
        do { return try await put(message, token) } catch {
            // If the id was generated here, `alreadySent` means that the request was repeated after its first attempt
            // had succeeded.
            guard id == nil, error.code == .alreadySent else { throw error }
            return message
        }
    }

    public func scheduledMessages(token: String) async throws(RoostError) -> ScheduledList {
        try await get("/api/scheduled", [], token)
    }

    /// Changes the values that are given, and keeps the rest. A message that has failed is scheduled again, and needs a
    /// new time for that.
    /// - Throws: `alreadySent` if the cluster has sent the message already.
    @discardableResult
    public func reschedule(
        _ message: ScheduledMessage, at time: Date? = nil, content: JSONValue? = nil, mentions: [UserID]? = nil,
        token: String
    ) async throws(RoostError) -> ScheduledMessage {
        try await put(message.changed(at: time, content: content, mentions: mentions), token)
    }

    /// Cancels a scheduled message.
    /// - Throws: `alreadySent` if the cluster has sent the message already.
    public func unschedule(_ message: ScheduledMessage, token: String) async throws(RoostError) {
        _ = try await request("DELETE", message, [:], token)
    }

    private func put(_ message: ScheduledMessage, _ token: String) async throws(RoostError) -> ScheduledMessage {
        let body: [String: JSONValue?] = [
            "at": .number(message.at.timeIntervalSince1970), "message": .object(message.fields),
        ]
        return try await request("PUT", message, body, token).decoded()
    }

    private func request(_ method: String, _ message: ScheduledMessage, _ body: [String: JSONValue?], _ token: String)
        async throws(RoostError) -> APIResponse
    {
        let path = "/api/conversations/\(message.conversation)/scheduled/\(message.id)"
        return try await submit(method, path, body, token)
    }
}
