import DequeModule
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

extension Device {
    /// Only a piece that is refused gets an answer.
    func handle(_ signal: ClientSignal) {
        if case .append(let piece) = signal.kind { return take(own: piece, in: signal.conversation) }
        let now = context.clock.now()
        guard activity.takeSignal(now: now) else { return }
        switch signal.kind {
        case .resend(let seq, let offset): answers.note(offset, of: AnswerID(signal.conversation, seq), now: now)
        case .stop(let seq): answers.noteStop(of: AnswerID(signal.conversation, seq), now: now)
        case .typing, .append: break
        }
        relay(signal.kind, in: signal.conversation)
    }

    func relay(_ kind: ClientSignal.Kind, in conversation: ConversationID) {
        node.onCore { $0.send([UserSignal(ClientSignal(kind, in: conversation), from: self.request.user)]) }
    }

    /// Tells the features that the user is busy here. What a client sends by itself does not count, or an idle desktop
    /// would seem to be in use.
    func noteActivity(_ frame: ClientFrame) {
        switch frame {
        case .send, .change, .signal, .read: break
        default: return
        }
        guard activity.takeReport(now: context.clock.now()) else { return }
        node.onCore { [request] in
            for feature in $0.features.all { feature.noteActivity(of: request.user, on: request.device) }
        }
    }

    func tell(_ told: SessionNews) {
        guard told.isOfAnswer ? request.features.contains(.streams) : wantsNews, let socket else { return }
        let conversation = told.conversation
        switch told.kind {
        case .text(let text, let needsFocus):
            if !needsFocus || activity.focus == conversation { offer(text, about: conversation) }
        case .typing(let users):
            let others = users.filter { $0 != request.user }
            guard socket.isWritable, activity.noteTyping(!others.isEmpty, in: conversation) else { return }
            write(TypingFrame(conversation: conversation, users: others))
        case .piece(let piece): offer(piece, in: conversation)
        case .lacks(let seq, let offset): resend(own: seq, in: conversation, from: offset)
        case .aboutAnswer(let text): if socket.isWritable { write(text) }
        case .changed: describe(conversation)
        case .outdated(let outdated): if wantsState { note(outdated, in: conversation) }
        case .profile(let user): refresh(.profile(user))
        case .receipts(let needsFocus):
            if !needsFocus || activity.focus == conversation { refresh(.receipts(conversation)) }
        case .everything: endOutdatedSession()
        }
    }
}
