import Logging
import NIOCore
internal import RoostChat
import RoostModel
import RoostProtocol

/// Passes the client's messages and changes to the session's `SendQueue`, a state machine without I/O, and performs the
/// actions that the queue asks for.
extension Device {
    func handle(_ send: ClientSend) {
        beginTrace(send.trace, of: send.id)
        var peer: UserID?
        if let name = send.toUser {
            peer = UserID(name) ?? context.userID(name)
            guard peer != nil else { return refuse(.unknownUser, "to_user: this is not a valid username", id: send.id) }
        }
        guard let conversation = peer.map({ ConversationID(direct: request.user, $0) }) ?? send.conversation
        else { return }
        guard send.conversation == nil || send.conversation == conversation else {
            return refuse(.invalidField, "conversation_id is not the conversation with to_user", id: send.id)
        }
        var command = SendCommand(
            conversation: conversation, peer: peer, sender: request.user, device: request.device,
            id: send.id ?? makeMessageID(), type: send.type, content: send.content, order: .none, details: send.details)
        command.yieldsToTimer = send.yieldsToTimer
        command.readSeq = send.readSeq
        if send.id == nil { beginTrace(send.trace, of: command.id) }
        let size = send.content.readableBytes + (send.details?.chargedBytes ?? 0)
        let message = Submission(command: command, clientID: send.id, needsScreening: command.needsScreening(context))
        sends.submit(message: message, now: context.clock.now()) { chargeRateLimit(for: size) }
        performSendActions()
    }

    func handle(_ change: ClientChange) {
        let command = change.command(id: change.id ?? makeMessageID(), from: request.user, on: request.device)
        beginTrace(change.trace, of: command.id)
        let submission = Submission(
            command: command, clientID: change.id, needsScreening: command.needsScreening(context))
        var isAdmitted = false
        sends.submit(change: submission) {
            let delay = chargeRateLimit(for: command.content.readableBytes)
            isAdmitted = delay == nil
            return delay
        }
        if isAdmitted { endAnswer(by: command) }
        performSendActions()
    }

    /// Charges a piece of a streamed answer, or a signalling frame of a voice call, to the user's rate limit. Returns
    /// the milliseconds to wait if the limit is exceeded.
    func chargePiece(of size: Int) -> UInt32? {
        defer { performSendActions() }
        return sends.countRefusal(chargeRateLimit(for: size, isPiece: true))
    }

    /// Charges a message to the user's rate limit. Returns the milliseconds to wait if the limit is exceeded.
    private nonisolated func chargeRateLimit(for size: Int, isPiece: Bool = false) -> UInt32? {
        guard let nanoseconds = user.onCore({ $0.chargeRateLimit(of: size, isPiece: isPiece) }) else { return nil }
        context.counters.sendsLimited.increment()
        return UInt32(clamping: nanoseconds / 1_000_000 + 1)
    }

    /// Performs the queue's actions in order. An action may feed the queue again at once, and the new actions are then
    /// performed after those that were already waiting.
    private func performSendActions() {
        while let action = sends.nextAction() {
            switch action {
            case .checkContact(let peer, let conversation): checkContact(with: peer, in: conversation)
            case .screen(let command, let ticket): screen(command, ticket)
            case .propose(let command, let ticket): propose(command, ticket)
            case .cancel(let calls): node.onCore { $0.leaders.giveUp(calls) }
            case .accept(let frame, let writesFrame):
                context.counters.accepted.increment()
                trace("accepted", frame.id, ["conversation_id": "\(frame.conversation)", "seq": "\(frame.seq)"])
                if writesFrame { write(frame) }
            case .refuse(let error): refuse(with: error)
            case .countUnavailable: context.counters.unavailable.increment()
            case .setPaused(let isPaused): setPausedBySends(isPaused)
            case .disconnect(let reason): close(code: 4429, reason: reason)
            }
        }
    }

    /// Gives the queue the result of an asynchronous action, and performs the actions that follow from it.
    private nonisolated func feedSends(_ event: @Sendable (inout SendQueue, _ now: UInt64) -> Void) {
        onCore { device in
            event(&device.sends, device.context.clock.now())
            device.performSendActions()
        }
    }

    /// Checks whether the user may write to `peer`. If this node already has their direct conversation, both users
    /// exist and have been allowed to talk. Otherwise the leaders of their accounts' partitions are asked.
    private func checkContact(with peer: UserID, in conversation: ConversationID) {
        let done: Contacts.Answer = { [weak self] reception in
            self?.feedSends { $0.contactChecked(in: conversation, reception, now: $1) }
        }
        guard !node.onCore({ $0.knowsConversation(conversation) }) else { return done(.welcome) }
        node.onCore { [viewer] in Contacts.of($0).knock(viewer, at: peer, done) }
    }

    private func screen(_ command: SendCommand, _ ticket: SendQueue.Ticket) {
        node.onCore {
            $0.features.screening.screen(command) { [weak self] verdict in
                self?.feedSends { $0.screened(ticket, verdict, now: $1) }
            }
        }
    }

    private func propose(_ send: SendCommand, _ ticket: SendQueue.Ticket) {
        let command = Command.send(send)
        let retry = send.change == nil || send.conversation.isDerived ? nil : request.retryAsTeamAdmin
        let call = node.onCore {
            $0.leaders.call(
                .propose(command), remade: { [weak self] command in self?.onCore { $0.sends.rebased(command) } }
            ) { [weak self] outcome in
                let result = outcome.result
                guard let retry, result == .rejected(.notAllowed) || result == .rejected(.notMember) else {
                    self?.feedSends { $0.decided(ticket, result, now: $1) }
                    return
                }
                retry(send) { [weak self] second in self?.feedSends { $0.decided(ticket, second ?? result, now: $1) } }
            }
        }
        sends.noteCall(call, of: ticket)
    }
}
