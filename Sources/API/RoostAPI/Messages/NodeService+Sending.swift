internal import NIOConcurrencyHelpers
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
package import RoostModel
package import RoostNode
package import RoostProtocol
internal import RoostSystem

/// Where and when a sent message was stored. Its times are in microseconds since 1970.
package struct AcceptedSend {
    package var conversation: ConversationID
    package var seq: UInt64
    var sentAt: Int64
    var expiresAt: Int64?

    func write(to json: inout JSONText) {
        json.field("conversation_id", conversation.description)
        json.field("seq", seq)
        json.field("sent_at", microseconds: sentAt)
        if let expiresAt { json.field("expires_at", microseconds: expiresAt) }
    }
}

/// Methods that send a message without a WebSocket session, such as for an HTTP request.
extension NodeService {
    package func send(_ message: ClientSend, _ id: MessageID, from sender: Viewer) async throws -> AcceptedSend {
        let (conversation, peer) = try await destination(of: message, from: sender)
        // These sends need no order among each other, so each counts as the first send of a new, random session.
        let order = SendOrder(session: SessionID(.random(in: 1 ... .max)), run: 0, counter: 1, base: 1)
        var command = SendCommand(
            conversation: conversation, peer: peer, sender: sender.user, device: .server, id: id, type: message.type,
            content: message.content, order: order, details: message.details)
        command.yieldsToTimer = message.yieldsToTimer
        command.readSeq = message.readSeq
        // A sender who gets a time-out sends again, so a message that is late already must not be posted.
        guard now() < CallDeadline.current ?? .max, TimeOutMark.current?.isSet.value != true else {
            throw Problem.unavailable("the request took too long, and the message was not sent: try again")
        }
        let result = try await TraceParent.$current.withValue(message.trace ?? TraceParent.current) {
            try await apply(.send(command))
        }
        guard case .sent(_, let seq, let sentAt, let expiresAt) = result else {
            throw Problem(Rejection.unavailable)
        }
        return AcceptedSend(conversation: conversation, seq: seq, sentAt: sentAt, expiresAt: expiresAt)
    }

    private func destination(of message: ClientSend, from sender: Viewer) async throws -> (ConversationID, UserID?) {
        guard let name = message.toUser else {
            guard let conversation = message.conversation else { throw Problem.missing("conversation_id or to_user") }
            return (conversation, nil)
        }
        guard let peer = try await userID(named: name) else { throw Problem(.unknownUser) }
        let conversation = ConversationID(direct: sender.user, peer)
        guard message.conversation ?? conversation == conversation else {
            throw Problem.invalid("conversation_id is not the conversation with to_user")
        }
        if peer != sender.user { try await requireWelcome(sender, by: peer, as: name) }
        return (conversation, peer)
    }
}
