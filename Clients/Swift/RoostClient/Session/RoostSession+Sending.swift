public import NIOCore
public import RoostModel
public import RoostProtocol

/// Sends messages, and changes such as edits. Each is sent again until a node accepts or refuses it.
extension RoostSession {
    /// Sends a text, and waits until it is committed.
    /// - Parameters:
    ///   - thread: the seq of the message in whose thread the new message is a reply.
    ///   - poll: a poll whose question is the text.
    public func send(
        _ text: String, attachments: [Attachment] = [], buttons: Buttons? = nil, to target: SendTarget,
        thread: UInt64? = nil, alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) async throws(RoostError) -> Accepted {
        var content = ByteBuffer()
        content.writeJSON(string: text)
        var details = MessageDetails(attachments: attachments)
        details.thread = ThreadReply(thread, alsoInMain: alsoInMain)
        details.buttons = buttons
        details.poll = poll
        details.preview = preview
        return try await submit(content: content, to: target, details: details.isEmpty ? nil : details).accepted()
    }

    /// Queues a message without waiting. One caller's messages to one target arrive in order.
    /// - Parameters:
    ///   - content: one JSON value, which is passed on byte for byte. Anything but strict JSON in UTF-8, such as half
    ///     a surrogate pair or NaN, fails with `invalid_json`.
    ///   - details: the message that this one replies to, mentions and so on.
    ///   - id: the message's id, which must be the same when the message is retried.
    ///   - trace: a trace context, which makes the nodes log what they do with the message.
    public func submit(
        content: ByteBuffer, type: String = "text", to target: SendTarget, details: MessageDetails? = nil,
        id: MessageID = ClientIDs.message(), trace: TraceParent? = nil
    ) -> SendTicket {
        var send = ClientSend(id: id, conversation: nil, type: type, content: content, details: details)
        send.trace = trace
        switch target {
        case .conversation(let conversation): send.conversation = conversation
        case .user(let user): send.toUser = user.description
        case .username(let name): send.toUser = name
        }
        return submit(id) { () throws(RoostError) in try outgoing(send, id: id) }
    }

    private func outgoing(_ send: ClientSend, id: MessageID) throws(RoostError) -> OutgoingSend {
        var outgoing = try OutgoingSend(send, id: id)
        guard send.readSeq == nil else { return outgoing }
        let direct: ConversationID? = send.toUser.flatMap { UserID($0) }.flatMap { peer in
            token.map { ConversationID(direct: $0.userID, peer) }
        }
        outgoing.context = .read(machine.known[direct?.description ?? outgoing.target] ?? (machine.isOpen ? nil : 0))
        return outgoing
    }

    /// Queues an edit, deletion, reaction, pin or vote. Like a message, the change is sent again until a node accepts
    /// or refuses it.
    /// - Parameters:
    ///   - seq: the seq of the message to change.
    ///   - mentions: for an edit, the mentions that replace those of the message. `[]` removes them, and nil keeps
    ///     them.
    public func submit(
        _ change: ClientChange.Kind, of seq: UInt64, in conversation: ConversationID, mentions: [UserID]? = nil,
        id: MessageID = ClientIDs.message()
    ) -> SendTicket {
        submit(ClientChange(id: id, conversation: conversation, target: seq, kind: change, mentions: mentions))
    }

    func submit(_ change: ClientChange) -> SendTicket {
        let id = change.id ?? ClientIDs.message()
        return submit(id) { () throws(RoostError) in try OutgoingSend(change, id: id) }
    }

    private func submit(_ id: MessageID, _ make: () throws(RoostError) -> OutgoingSend) -> SendTicket {
        let promise = eventLoop.makePromise(of: Accepted.self)
        guard promises[id] == nil else {
            promise.fail(RoostError(.idReused, "a send with this id is already waiting for its answer"))
            return SendTicket(id: id, future: promise.futureResult)
        }
        do {
            let send = try make()
            promises[id] = promise
            journal?.operations[id] = send.frame
            feed(.send(send))
        } catch {
            promise.fail(error)
        }
        return SendTicket(id: id, future: promise.futureResult)
    }

    func withdraw(_ id: MessageID) { feed(.withdraw(id)) }

    /// Sends a frame that is given as JSON text. A message or a change is queued as by `submit`. Any other frame is
    /// written as it is, once, if there is a connection.
    /// - Parameters:
    ///   - isUnsent: whether the frame is a message that no node can have yet, so that it can be withdrawn until it is
    ///     written.
    ///   - chosenAt: when the user made a change, in microseconds of the cluster's time.
    ///   - restores: how many restores the caller had followed when it made the frame. A later one voids its seqs.
    package func submitRaw(_ text: ByteBuffer, isUnsent: Bool = false, chosenAt: Int64? = nil, restores: Int? = nil)
        -> SendTicket?
    {
        func completed(_ given: OutgoingSend) throws(RoostError) -> OutgoingSend {
            var send = given
            send.isUnsent = isUnsent && !send.isChange
            if send.context == .chosen(at: nil) { send.context = .chosen(at: chosenAt) }
            return restores == nil || restores == machine.restores ? send : try send.withoutSeqs()
        }
        switch try? ClientFrame(parsing: text, contentLimit: 16_777_216) {
        case .send(let send)?:
            let id = send.id ?? ClientIDs.message()
            return submit(id) { () throws(RoostError) in try completed(outgoing(send, id: id)) }
        case .change(let change)?:
            let id = change.id ?? ClientIDs.message()
            return submit(id) { () throws(RoostError) in try completed(OutgoingSend(change, id: id)) }
        default:
            connection?.write([text])
            return nil
        }
    }
}
