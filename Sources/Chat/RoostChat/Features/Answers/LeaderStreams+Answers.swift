import RoostModel
import RoostProtocol

/// Decides who may write, read and stop a streamed answer, which is a bot's message that arrives in pieces.
extension LeaderStreams {
    mutating func append(
        _ piece: TextPiece, in conversation: ConversationID, from user: UserID, _ state: PartitionState, now: UInt64,
        charge: StreamOutput.Charge, into output: inout StreamOutput
    ) {
        let answer = OpenAnswer(id: AnswerID(conversation, piece.seq), sender: user)
        guard state.openAnswer(answer.id) == answer else {
            return output.refuse(answer, .unknownMessage, "seq: you have no such message that is still streaming")
        }
        guard answer.mayContinue(in: state) else {
            return output.refuse(answer, .notAllowed, "you may not write in this conversation any more")
        }
        guard answers.append(piece, to: answer, maxContent: maxContent, now: now, into: &output) else { return }
        // If the sender's rate limit holds this text back, it is passed on together with a later piece.
        passOn(answer.id, state, if: { charge(user, $0) }, into: &output)
    }

    func resend(
        _ id: AnswerID, from offset: UInt32, to user: UserID, _ state: PartitionState, into output: inout StreamOutput
    ) {
        guard id.isFollowed(by: user, in: state), let piece = answers.text(of: id, from: offset) else { return }
        output.tell([user], .piece(piece), in: id.conversation)
    }

    func stop(_ id: AnswerID, by user: UserID, _ state: PartitionState, time: Int64, into output: inout StreamOutput) {
        guard let answer = state.openAnswer(id), id.isFollowed(by: user, in: state),
            state.maySignal(user, in: id.conversation, at: time), state.mayPost(user, in: id.conversation)
        else { return }
        output.tell(StopFrame(conversation: id.conversation, seq: id.seq, user: user), toSenderOf: answer)
    }

    mutating func beatAnswers(_ state: PartitionState, now: UInt64, into output: inout StreamOutput) {
        for id in answers.beat(state, now: now, into: &output) where state.isCached(id.conversation) {
            passOn(id, state, if: { _ in true }, into: &output)
        }
    }

    private mutating func passOn(
        _ id: AnswerID, _ state: PartitionState, if isAffordable: (Int) -> Bool, into output: inout StreamOutput
    ) {
        guard !state.isLarge(id.conversation) else { return broadcast(.answer(seq: id.seq), in: id.conversation) }
        let listeners = output.listeners(
            state.receivers(of: id.conversation).filter { id.isFollowed(by: $0, in: state) })
        guard isAffordable(listeners.count), let piece = answers.takeNews(of: id) else { return }
        output.tell(listeners, .piece(piece), in: id.conversation)
    }
}

extension OpenAnswer {
    /// Returns false once the sender may no longer write in the conversation, or one member of a direct chat has
    /// blocked the other.
    func mayContinue(in state: PartitionState) -> Bool {
        // The time of the last log entry is recent enough: if the sender's silence had ended when the streamed answer
        // began, it has also ended by that time.
        guard let position = state.position(of: id.conversation),
            state.maySignal(sender, in: id.conversation, at: state.time),
            state.mayPost(sender, in: id.conversation)
        else { return false }
        guard state.conversations[position].isDirect else { return true }
        let members = state.conversations[position].members
        // A streamed answer that began during a block goes on unseen, so that the sender does not learn of the block.
        return !members.settings(of: sender).isGone && !members.isShown(id.seq, toWhoBlocked: sender)
    }
}

extension AnswerID {
    /// Returns whether the user gets the pieces of this streamed answer. They do only if they will also be told of its
    /// end.
    func isFollowed(by user: UserID, in state: PartitionState) -> Bool {
        state.changesEnd(for: user, in: conversation) == .max && state.canRead(user, conversation, seq)
    }
}
