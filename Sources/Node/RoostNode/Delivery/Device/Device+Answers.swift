internal import RoostChat
import RoostModel
import RoostProtocol

/// Handles streamed answers, which are bots' messages that arrive in pieces. A session passes on the pieces that its
/// client writes, and delivers the pieces that others write.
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

    /// Ends the client's streamed answer if the command finishes it. Call this method for each change that the client
    /// makes.
    func endAnswer(by command: SendCommand) {
        guard let id = command.endedAnswer else { return }
        node.onCore { $0.features.answers.end(OpenAnswer(id: id, sender: command.sender)) }
    }

    /// Handles the leader's report that it lacks the text of the client's streamed answer from `offset` on. The client
    /// is asked to send it again only if this node has not kept that text.
    func resend(own seq: UInt64, in conversation: ConversationID, from offset: UInt32) {
        let answer = OpenAnswer(id: AnswerID(conversation, seq), sender: request.user)
        guard !node.onCore({ $0.features.answers.resend(answer, from: offset) }), socket?.isWritable == true
        else { return }
        write(ResendFrame(conversation: conversation, seq: seq, offset: offset))
    }

    func offer(_ piece: TextPiece, in conversation: ConversationID) {
        // A piece is dropped if the client has not got its message yet. When the message is written later,
        // `followAnswer` fetches the text.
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

    /// Notes the end of a streamed answer, or asks for the text so far of an answer that is still open. Call this
    /// method for each event that is written to the client.
    /// - Parameter isLate: whether the event was read from the log, so that the client has missed the earlier pieces.
    func followAnswer(_ event: Message, isLate: Bool) {
        if event.endsStream, let change = event.change {
            answers.noteEnd(of: AnswerID(event.conversation, change.target), now: context.clock.now())
        } else if isLate, event.details?.stream == .open {
            relay(.resend(seq: event.seq, offset: 0), in: event.conversation)
        }
    }
}
