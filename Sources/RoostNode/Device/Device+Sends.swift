import Logging
import NIOCore
internal import RoostChat
import RoostModel
import RoostProtocol

extension Device {
    func handle(_ frame: ByteBuffer) {
        context.counters.framesReceived.increment()
        do throws(FrameError) {
            let frame = try ClientFrame(
                parsing: frame, contentLimit: context.configuration.limits.maxContent, userID: context.userID)
            noteActivity(frame)
            switch frame {
            case .ack(let ack):
                if !acknowledge(ack.n) {
                    refuse(.invalidField, "n: \(ack.n) is above the last delivery sent, \(window.lastNumber)", id: nil)
                }
            case .send(let send):
                if send.details?.thread != nil { knowsThreads = true }
                handle(send)
            case .subscribe(let subscription): user.onCore { $0.subscribe(self, to: subscription) }
            case .token(let token): renew(token)
            case .signal(let signal): handle(signal)
            case .change(let change): handle(change)
            case .focus(let shown): focus = shown.conversation
            case .read(let mark): markRead(mark)
            case .call(let request): node.onCore { $0.features.switchboard.handle(request, from: self) }
            case .ping: write(ByteBuffer(staticString: #"{"op":"pong"}"#))
            }
        } catch {
            context.counters.framesRejected.increment()
            refuse(error.code, error.detail, id: error.id)
        }
    }

    private func handle(_ send: ClientSend) {
        beginTrace(send.trace, of: send.id)
        guard let name = send.toUser else {
            if let conversation = send.conversation { start(send, to: conversation, peer: nil) }
            return
        }
        guard let peer = UserID(name) ?? context.userID(name) else {
            return refuse(.unknownUser, "to_user: this is not a valid username", id: send.id)
        }
        let conversation = ConversationID(direct: request.user, peer)
        guard send.conversation == nil || send.conversation == conversation else {
            return refuse(.invalidField, "conversation_id is not the conversation with to_user", id: send.id)
        }
        start(send, to: conversation, peer: peer)
    }

    private func start(_ send: ClientSend, to conversation: ConversationID, peer: UserID?) {
        let now = context.clock.now()
        if let reason = pipelines.refusal(of: send.id, in: conversation, now: now) {
            return refuse(for: reason, id: send.id)
        }
        guard
            takeMessage(
                of: send.content.readableBytes + (send.details?.chargedBytes ?? 0), id: send.id, halting: conversation)
        else { return }
        guard pipelines.makeRoom(for: conversation, now: now), hasRoomForSend else {
            noteRefused(send.id, .rateLimited, in: conversation)
            return refuse(.rateLimited, "too many sends not yet answered", id: send.id, retryAfter: 250)
        }
        var command = SendCommand(
            conversation: conversation, peer: peer, sender: request.user, device: request.device,
            id: send.id ?? makeMessageID(), type: send.type, content: send.content, order: .none, details: send.details)
        (command.yieldsToTimer, command.readSeq) = (send.yieldsToTimer, send.readSeq)
        if send.id == nil { beginTrace(send.trace, of: command.id) }
        let isBehind = held[conversation] != nil
        guard isBehind || mustKnock(at: peer, in: conversation) else { return submit(command, given: send.id) }
        // Copy the content, so that it does not keep the socket's whole buffer alive.
        command.content = ByteBuffer(buffer: command.content)
        pendingSends += command.weight
        held[conversation, default: []].append((command, send.id))
        // The user's leader is asked once; what follows to the same conversation waits behind it.
        guard !isBehind, let peer else { return }
        node.onCore { [user] in
            Contacts.of($0).knock(user.id, at: peer) { [weak self] answer in
                self?.onCore { $0.checked(conversation, answer) }
            }
        }
    }

    private func mustKnock(at peer: UserID?, in conversation: ConversationID) -> Bool {
        guard let peer, peer != user.id, !pipelines.isWelcome(in: conversation) else { return false }
        guard node.onCore({ $0.knowsConversation(conversation) }) else { return true }
        pipelines.noteWelcome(in: conversation)
        return false
    }

    /// A client that ignores this many refusals in a row is disconnected.
    private static let patience = 10_000

    static let tooFast = "the user sends more messages or bytes a second than allowed"

    /// Charges the user. If they are over their limit, returns the milliseconds to wait.
    func wait(toSend size: Int, isPiece: Bool = false) -> UInt32? {
        guard let wait = user.onCore({ $0.takeMessage(of: size, isPiece: isPiece) }) else {
            refusedInARow = 0
            return nil
        }
        refusedInARow += 1
        context.counters.sendsLimited.increment()
        if refusedInARow > Self.patience { close(code: 4429, reason: "too many messages after they were refused") }
        return UInt32(clamping: wait / 1_000_000 + 1)
    }

    /// Charges a message to the user. If it is over the limit, refuses it and returns false.
    func takeMessage(of size: Int, id: MessageID?, halting conversation: ConversationID?) -> Bool {
        guard let wait = wait(toSend: size) else { return true }
        guard socket != nil else { return false }
        if let conversation { noteRefused(id, .rateLimited, in: conversation) }
        refuse(.rateLimited, Self.tooFast, id: id, retryAfter: wait)
        return false
    }

    private func checked(_ conversation: ConversationID, _ answer: Reception) {
        guard socket != nil, let waiting = held.removeValue(forKey: conversation) else { return }
        if answer == .welcome { pipelines.noteWelcome(in: conversation) }
        for (command, given) in waiting {
            pendingSends -= command.weight
            switch answer {
            case .welcome: submit(command, given: given)
            case .refused: refuse(.notAllowed, "to_user: they do not accept messages from you", id: given)
            case .blocked: refuse(.notAllowed, "you have blocked this user", id: given)
            case .unknownUser: refuse(.unknownUser, "to_user: there is no such user", id: given)
            case .unavailable:
                noteRefused(given, .unavailable, in: conversation)
                refuse(for: .unavailable, id: given)
            }
        }
        resumeReading()
    }

    /// Halts the conversation until the send is retried.
    func noteRefused(_ id: MessageID?, _ reason: SendHalt.Reason, in conversation: ConversationID) {
        guard !pipelines.halt(conversation, at: id, reason, now: context.clock.now()) else { return }
        close(code: 4429, reason: "too many conversations with refused sends")
    }

    /// Gives a message its place in the session's order.
    func propose(_ send: SendCommand, given: MessageID?) {
        let (id, conversation, weight) = (send.id, send.conversation, send.weight)
        let order = pipelines.take(in: conversation, session: session)
        var send = send
        send.order = order
        let command = Command.send(send)
        let call = node.onCore {
            $0.leaders.call(
                .propose(command),
                remade: { [weak self] command in self?.onCore { $0.pipelines.remade(command) } }
            ) { [weak self] outcome in
                self?.onCore {
                    $0.pendingSends -= weight
                    $0.answered(outcome.result, id: id, given: given, in: conversation, counter: order.counter)
                }
            }
        }
        pipelines.began(order.counter, in: conversation, call: call)
        addPending(weight)
    }

    private func answered(
        _ result: CommandResult, id: MessageID, given: MessageID?, in conversation: ConversationID, counter: UInt64
    ) {
        defer { resumeReading() }
        let reason = SendHalt.Reason(result)
        let behind = reason == nil ? [] : screening.takeAll(in: conversation)
        let abandoned = pipelines.answered(counter, in: conversation, retry: reason)
        if let reason, socket != nil { noteRefused(given, reason, in: conversation) }
        if socket != nil { tell(result, id: id, given: given) }
        // Each abandoned send returns here as unavailable, in order.
        if !abandoned.isEmpty { node.onCore { $0.leaders.giveUp(abandoned) } }
        if let reason { turnBack(behind, reason) }
    }

    func tell(_ result: CommandResult, id: MessageID, given: MessageID?, isChange: Bool = false) {
        switch result {
        case .sent(let conversation, let seq, let sentAt, let expiresAt):
            context.counters.accepted.increment()
            trace("accepted", id, ["conversation_id": "\(conversation)", "seq": "\(seq)"])
            if given != nil || request.speaksRoostV1 && !isChange {
                write(AcceptedFrame(id: id, conversation: conversation, seq: seq, sentAt: sentAt, expiresAt: expiresAt))
            }
        case .rejected(.unknownMessage) where !isChange:
            refuse(.unknownMessage, "reply_to: there is no such message that you can read", id: given)
        case .rejected(let rejection):
            let (code, detail) = rejection.toldToDevice
            if code == .unavailable { context.counters.unavailable.increment() }
            let retryAfter: UInt32? = code == .unavailable ? 250 : code == .rateLimited ? 1_000 : nil
            refuse(code, detail, id: given, retryAfter: retryAfter)
        case .tooSoon(let wait): refuse(.rateLimited, CommandResult.slowMode(wait), id: given, retryAfter: wait)
        case .created, .conversation, .done: refuse(for: .unavailable, id: given)
        }
    }

    /// Asks the client to send it again.
    func refuse(for reason: SendHalt.Reason, id: MessageID?, retryAfter: UInt32 = 250) {
        switch reason {
        case .unavailable:
            refuse(.unavailable, Rejection.unavailable.toldToDevice.detail, id: id, retryAfter: retryAfter)
        case .rateLimited:
            let detail: String = "this message or an earlier one came too fast: send the refused ones again, in order"
            refuse(.rateLimited, detail, id: id, retryAfter: retryAfter)
        }
    }

    func refuse(_ code: ErrorCode, _ detail: String, id: MessageID?, retryAfter: UInt32? = nil) {
        if let id, !code.retryable { unsettled.settle(id) }
        trace("refused", id, ["code": "\(code.rawValue)"])
        write(ServerError(code: code, detail: detail, retryAfterMilliseconds: retryAfter, id: id))
    }
}

extension SendCommand {
    /// Large sends count more against `maxPendingSends`.
    var weight: Int { 1 + content.readableBytes / 4_096 }
}
