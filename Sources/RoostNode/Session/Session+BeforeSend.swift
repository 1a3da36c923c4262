import DequeModule
import NIOCore
internal import RoostChat
import RoostModel
internal import RoostProtocol

/// A send or an edit that waits for its attachments or the verdict of `before_send`, or for those before it.
struct ScreenedSend: Sendable {
    var ticket: UInt64
    var command: SendCommand
    /// The id that the client gave it, if any.
    var given: MessageID?
    var isAsked = false
    var verdict: SendVerdict?
}

/// The hook is asked about several sends at once and may answer in any order. They go on in the order they came in.
extension Session {
    /// Of the sends to one conversation.
    private static let screenedAtOnce = 16

    /// Every send and change of the session goes through here.
    func submit(_ command: SendCommand, given: MessageID?) {
        let isChecked = command.needsChecks(context)
        guard isChecked || command.change == nil && screening[command.conversation] != nil else {
            return pass(command, given: given)
        }
        var command = command
        // A copy, so that the socket's whole buffer does not wait with it.
        command.content = ByteBuffer(buffer: command.content)
        screeningTickets += 1
        screening[command.conversation, default: []].append(
            ScreenedSend(
                ticket: screeningTickets, command: command, given: given, isAsked: !isChecked,
                verdict: isChecked ? nil : .accept))
        addPending(command.weight)
        screenNext(in: command.conversation)
    }

    private func pass(_ command: SendCommand, given: MessageID?) {
        if command.change == nil { propose(command, given: given) } else { propose(change: command, given: given) }
    }

    private func screenNext(in conversation: ConversationID) {
        for place in 0..<min(screening[conversation]?.count ?? 0, Self.screenedAtOnce) {
            guard let item = screening[conversation]?[place], !item.isAsked else { continue }
            screening[conversation]?[place].isAsked = true
            node.onCore {
                $0.check(item.command) { [weak self] command, verdict in
                    self?.onCore {
                        $0.take(verdict, on: command, for: item.ticket)
                        $0.screenNext(in: conversation)
                    }
                }
            }
        }
    }

    private func take(_ verdict: SendVerdict, on command: SendCommand, for ticket: UInt64) {
        let conversation = command.conversation
        guard let place = screening[conversation]?.firstIndex(where: { $0.ticket == ticket }) else { return }
        screening[conversation]?[place].command = command
        screening[conversation]?[place].verdict = verdict
        while let item = screening[conversation]?.first, let verdict = item.verdict {
            if case .settled(let result) = verdict, let reason = SendHalt.Reason(result) {
                turnBack(screening.removeValue(forKey: conversation) ?? [], reason)
                break
            }
            screening[conversation]?.removeFirst()
            pendingSends -= item.command.weight
            switch verdict {
            case .accept: pass(item.command, given: item.given)
            case .replace(let content): pass(item.command.replacing(content: content), given: item.given)
            case .reject(let detail): refuse(.rejected, detail, id: item.given)
            case .settled(let result):
                let answerWanted = item.given != nil || request.speaksRoostV1
                tell(result, id: item.command.id, given: item.given, answerWanted: answerWanted)
            }
        }
        if screening[conversation]?.isEmpty == true { screening[conversation] = nil }
        resumeReading()
    }

    /// A send has to be sent again. So do those that wait behind it, or they would overtake it.
    func turnBack(_ waiting: Deque<ScreenedSend>, _ reason: SendHalt.Reason) {
        for item in waiting where socket != nil {
            pendingSends -= item.command.weight
            if item.command.change == nil { noteRefused(item.given, reason, in: item.command.conversation) }
            switch reason {
            case .unavailable: refuse(.unavailable, Self.unavailableDetail, id: item.given, retryAfter: 500)
            case .rateLimited: refuse(.rateLimited, Self.rateDetail, id: item.given, retryAfter: 1_000)
            }
        }
    }
}
