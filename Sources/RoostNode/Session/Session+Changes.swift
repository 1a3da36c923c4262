import NIOCore
import RoostModel
import RoostProtocol

extension Session {
    /// Changes need no place in the send order: a client that knows the seq has seen the message committed.
    func handle(_ change: ClientChange) {
        var (type, content) = ("", ByteBuffer())
        let kind: MessageChange.Kind
        switch change.kind {
        case .edit(let newType, let newContent):
            (type, content) = (newType, newContent)
            kind = .edit
        case .delete: kind = .delete
        case .pin(let isPinned): kind = .pin(isPinned)
        case .react(let emoji):
            kind = .reactions(ReactionChange(users: [UserReactions(user: request.user, emoji: emoji)]))
        }
        guard pendingSends < context.configuration.limits.maxPendingSends * 2 else {
            return refuse(.rateLimited, Self.rateDetail, id: change.id, retryAfter: 500)
        }
        if let wait = takeMessage(of: content.readableBytes) {
            guard !losesPatience() else { return }
            return refuse(
                .rateLimited, "the user sends more messages or bytes a second than allowed", id: change.id,
                retryAfter: UInt32(clamping: wait))
        }
        let id = change.id ?? makeMessageID()
        let command = SendCommand(
            conversation: change.conversation, peer: nil, sender: request.user, device: request.device, id: id,
            type: type, content: content, order: .none,
            change: MessageChange(target: change.target, author: request.user, kind: kind))
        submit(command, given: change.id)
    }

    func propose(change command: SendCommand, given: MessageID?) {
        let id = command.id
        pendingSends += 1
        node.onCore {
            _ = $0.call(.propose(.send(command))) { [weak self] outcome in
                self?.onCore { $0.changeAnswered(outcome, id, given: given) }
            }
        }
    }

    private func changeAnswered(_ outcome: CallOutcome, _ id: MessageID, given: MessageID?) {
        pendingSends -= 1
        defer { resumeReading() }
        guard socket != nil else { return }
        switch outcome {
        case .applied(.rejected(.notAllowed)):
            refuse(.notAllowed, "seq: this message is not yours to change", id: given)
        case .applied(let result): tell(result, id: id, given: given, answerWanted: given != nil)
        default: tell(.rejected(.unavailable), id: id, given: given, answerWanted: true)
        }
    }

    /// Gathered and committed as acknowledgements are.
    func markRead(_ conversation: ConversationID, _ seq: UInt64) {
        let advance = CursorAdvance(user: request.user, device: .reader, conversation: conversation, seq: seq)
        node.onCore { $0.acknowledged(advance) }
    }
}
