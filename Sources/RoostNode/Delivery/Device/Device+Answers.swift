internal import RoostChat
import RoostModel
import RoostProtocol

/// Streamed answers: the pieces that the client writes, and those that it reads.
extension Device {
    func take(own piece: TextPiece, in conversation: ConversationID) {
        let id = AnswerID(conversation, piece.seq)
        answers.note(.max, of: id, now: context.clock.now())
        let limit = context.configuration.limits.maxContent
        if piece.end > limit {
            write(ServerError(ofPiece: id, beyond: limit))
        } else if let wait = chargePiece(of: piece.text.utf8.count) {
            write(ServerError(ofPiece: id, .rateLimited, ServerError.tooFastDetail, retryAfter: wait))
        } else {
            let answer = OpenAnswer(id: id, sender: request.user)
            pauseReading(for: node.onCore { $0.features.answers.add(piece, to: answer) })
        }
    }

    /// Call for each change that the client makes.
    func endAnswer(by command: SendCommand) {
        guard let id = command.endedAnswer else { return }
        node.onCore { $0.features.answers.end(OpenAnswer(id: id, sender: command.sender)) }
    }

    /// The leader lacks text. The client is asked only for what this node has not kept.
    func resend(own seq: UInt64, in conversation: ConversationID, from offset: UInt32) {
        let answer = OpenAnswer(id: AnswerID(conversation, seq), sender: request.user)
        guard !node.onCore({ $0.features.answers.resend(answer, from: offset) }), socket?.isWritable == true
        else { return }
        write(ResendFrame(conversation: conversation, seq: seq, offset: offset))
    }

    func offer(_ piece: TextPiece, in conversation: ConversationID) {
        // The message comes first. When it does, `followAnswer` fetches the text.
        guard let socket, window.hasWritten(piece.seq, of: conversation) else { return }
        let now = context.clock.now()
        if answers.repeatsStop(of: AnswerID(conversation, piece.seq), now: now) {
            relay(.stop(seq: piece.seq), in: conversation)
        }
        switch answers.take(
            piece, in: conversation, hasRoom: socket.isWritable && !flow.isFull, now: now,
            planted: context.configuration.planted)
        {
        case .nothing: break
        case .write(let piece): write(PieceFrame(conversation: conversation, piece: piece))
        case .fetch(let offset): relay(.resend(seq: piece.seq, offset: offset), in: conversation)
        }
    }

    /// Call for each event that is written.
    func followAnswer(_ event: Message, isLate: Bool) {
        if event.endsStream, let change = event.change {
            answers.noteEnd(of: AnswerID(event.conversation, change.target), now: context.clock.now())
        } else if isLate, event.details?.stream == .open {
            relay(.resend(seq: event.seq, offset: 0), in: event.conversation)
        }
    }
}
