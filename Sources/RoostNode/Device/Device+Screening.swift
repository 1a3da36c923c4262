import RoostChat
import RoostModel
internal import RoostProtocol

extension Device {
    /// Every send and change of the session goes through here.
    func submit(_ command: SendCommand, given: MessageID?) {
        let isScreened = command.needsScreening(context)
        guard isScreened || command.change == nil && screening.hasWaiting(in: command.conversation) else {
            return pass(command, given: given)
        }
        screening.add(command, given: given, isScreened: isScreened)
        addPending(command.weight)
        screenNext(in: command.conversation)
    }

    private func pass(_ command: SendCommand, given: MessageID?) {
        if command.change == nil { propose(command, given: given) } else { propose(change: command, given: given) }
    }

    private func screenNext(in conversation: ConversationID) {
        while let item = screening.takeUnasked(in: conversation) {
            let done: Screening.Completion = { [weak self] verdict in
                self?.onCore {
                    $0.screening.note(verdict, for: item.ticket, in: conversation)
                    $0.passDecided(in: conversation)
                    $0.screenNext(in: conversation)
                }
            }
            node.onCore { $0.features.screening.screen(item.command, done) }
        }
    }

    private func passDecided(in conversation: ConversationID) {
        while let (item, verdict) = screening.takeDecided(in: conversation) {
            if case .settled(let result) = verdict, let reason = SendHalt.Reason(result) {
                turnBack([item] + screening.takeAll(in: conversation), reason)
                break
            }
            pendingSends -= item.command.weight
            switch verdict {
            case .accept(let command): pass(command, given: item.given)
            case .reject(.notAllowed, let detail): refuse(.notAllowed, detail, id: item.given)
            case .reject(_, let detail): refuse(.rejected, detail, id: item.given)
            case .settled(let result):
                if explain(result, to: item.command, given: item.given) { continue }
                tell(result, id: item.command.id, given: item.given)
            }
        }
        resumeReading()
    }

    /// A send has to be sent again. So do those that wait behind it, or they would overtake it.
    func turnBack(_ waiting: [ScreeningQueue.Item], _ reason: SendHalt.Reason) {
        for item in waiting where socket != nil {
            pendingSends -= item.command.weight
            if item.command.change == nil { noteRefused(item.given, reason, in: item.command.conversation) }
            refuse(for: reason, id: item.given, retryAfter: reason == .rateLimited ? 1_000 : 500)
        }
    }
}
