internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostNode
package import RoostProtocol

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

/// These send a message without a session.
extension NodeService {
    package func send(_ message: ClientSend, _ id: MessageID, from sender: UserID) async throws -> AcceptedSend {
        let (conversation, peer) = try await destination(of: message, from: sender)
        // Calls have no order among each other: each is the first send of a session of its own.
        let order = SendOrder(session: SessionID(.random(in: 1 ... .max)), run: 0, counter: 1, base: 1)
        var command = SendCommand(
            conversation: conversation, peer: peer, sender: sender, device: .server, id: id, type: message.type,
            content: message.content, order: order, details: message.details)
        (command.yieldsToTimer, command.readSeq) = (message.yieldsToTimer, message.readSeq)
        let result = try await TraceParent.$current.withValue(message.trace ?? TraceParent.current) {
            try await apply(.send(command))
        }
        guard case .sent(_, let seq, let sentAt, let expiresAt) = result else {
            throw Problem(Rejection.unavailable)
        }
        return AcceptedSend(conversation: conversation, seq: seq, sentAt: sentAt, expiresAt: expiresAt)
    }

    private func destination(of message: ClientSend, from sender: UserID) async throws -> (ConversationID, UserID?) {
        guard let name = message.toUser else {
            guard let conversation = message.conversation else { throw Problem.missing("conversation_id or to_user") }
            return (conversation, nil)
        }
        guard let peer = try await userID(named: name) else { throw Problem(.unknownUser) }
        let conversation = ConversationID(direct: sender, peer)
        guard message.conversation ?? conversation == conversation else {
            throw Problem.invalid("conversation_id is not the conversation with to_user")
        }
        if peer != sender { try await requireWelcome(sender, by: peer, as: name) }
        return (conversation, peer)
    }
}
