public import NIOCore
public import RoostModel
public import RoostProtocol

/// Messages and changes, which are resent until they are answered.
extension RoostSession {
    /// Sends a text, and waits until it is committed.
    /// - Parameters:
    ///   - thread: the seq of the message in whose thread it is a reply.
    ///   - poll: the text is its question.
    /// - Throws: `unsupported` for a reply or a poll if the nodes are older than version 1.2.
    public func send(
        _ text: String, attachments: [Attachment] = [], to target: SendTarget, thread: UInt64? = nil,
        alsoInMain: Bool = false, poll: Poll? = nil, preview: LinkPreview? = nil
    ) async throws(RoostError) -> Accepted {
        if thread != nil || poll != nil { try await requireThreads() }
        var content = ByteBuffer()
        content.writeJSON(string: text)
        var details = MessageDetails(attachments: attachments)
        (details.thread, details.poll, details.preview) = (ThreadReply(thread, alsoInMain: alsoInMain), poll, preview)
        return try await submit(content: content, to: target, details: details.isEmpty ? nil : details).accepted()
    }

    /// Queues a message without waiting. One caller's messages to one target arrive in order.
    /// - Parameters:
    ///   - content: one JSON value, passed on byte for byte. Only what no node reads is repaired: half a surrogate
    ///     pair becomes U+FFFD, and NaN null. What is still not JSON fails with `invalid_json`.
    ///   - details: the message it replies to, mentions and so on.
    ///   - id: must be the same when the message is retried.
    ///   - trace: makes the nodes log what they do with the message.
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

    /// Queues an edit, deletion, reaction, pin or vote. Like a message, it is resent until it is answered.
    /// - Parameters:
    ///   - seq: the message to change.
    ///   - mentions: for an edit, they replace those of the message. `[]` removes them, and nil keeps them.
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

    /// A frame as a user typed it. A message or a change is taken over as by `submit`; anything else goes out as it is,
    /// once, if there is a connection.
    /// - Parameters:
    ///   - isUnsent: it is a message that no node can have yet, so it can be withdrawn until it is written.
    ///   - chosenAt: when the user made a change, in microseconds of the cluster's time.
    ///   - cluster: the cluster to which its seqs belong.
    package func submitRaw(_ text: ByteBuffer, isUnsent: Bool = false, chosenAt: Int64? = nil, cluster: String? = nil)
        -> SendTicket?
    {
        func completed(_ given: OutgoingSend) throws(RoostError) -> OutgoingSend {
            var send: OutgoingSend = given
            send.isUnsent = isUnsent && !send.isChange
            if send.context == .chosen(at: nil) { send.context = .chosen(at: chosenAt) }
            return cluster == nil || cluster == machine.inbox.clusterID ? send : try send.withoutSeqs()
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
