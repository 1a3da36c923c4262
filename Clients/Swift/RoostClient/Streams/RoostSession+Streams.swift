internal import NIOCore
public import RoostModel
internal import RoostProtocol

/// A streamed answer that has ended without an error. A streamed answer is a message whose text is sent in pieces.
public struct StreamedAnswer: Sendable, Equatable {
    public let conversation: ConversationID
    public let seq: UInt64
    public let text: String
    /// Whether a reader has stopped the answer.
    public let wasStopped: Bool
}

extension RoostSession {
    /// Sends a message that readers see growing, and returns when its whole text is committed. The stream continues if
    /// a node fails.
    /// - Parameter thread: the seq of the message in whose thread the new message is a reply.
    /// - Parameter mayBeStopped: whether a reader may stop the answer, which cancels `pieces` and ends the message with
    ///   the text so far.
    /// - Throws: the error of `pieces`, `CancellationError`, or `too_large`. The message then ends as interrupted, with
    ///   the text so far. It also throws whatever `send` throws, and `unknown_message` if somebody deletes the message.
    @discardableResult
    public nonisolated func stream<Pieces: AsyncSequence & Sendable>(
        _ pieces: Pieces, to target: SendTarget, type: String = "text", replyTo: UInt64? = nil,
        thread: UInt64? = nil, alsoInMain: Bool = false, mayBeStopped: Bool = true, id: MessageID = ClientIDs.message()
    ) async throws -> StreamedAnswer where Pieces.Element == String {
        var details = MessageDetails(replyTo: replyTo, stream: .open)
        details.thread = ThreadReply(thread, alsoInMain: alsoInMain)
        let begun = try await submit(
            content: ByteBuffer(string: #""""#), type: type, to: target, details: details, id: id
        )
        .accepted()
        let place = MessagePlace(begun.conversation, begun.seq)
        let halts = await beginAnswer(place, mayBeStopped: mayBeStopped)
        let failure = await withTaskGroup(of: (any Error)?.self) { group in
            group.addTask {
                do { for try await piece in pieces { try await self.append(piece, to: place) } } catch { return error }
                return nil
            }
            group.addTask {
                for await _ in halts { break }
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
        let (text, halt) = await endAnswer(place)
        if halt == .restored { throw RoostError(.unknownMessage, "the cluster was restored during the answer") }
        if halt == .deleted { throw RoostError(.unknownMessage, "the answer was deleted while it was written") }
        var error: (any Error)? = halt == .tooLarge ? Self.tooLong : nil
        if halt == nil { error = failure ?? (Task.isCancelled ? CancellationError() : nil) }
        let kept: String
        do {
            kept = try await commit(text, type: type, to: place, as: error == nil ? .done : .interrupted)
        } catch let refusal {
            throw error ?? refusal
        }
        if let error { throw error }
        guard kept.utf8.count == text.utf8.count else { throw Self.tooLong }
        return StreamedAnswer(
            conversation: place.conversation, seq: place.seq, text: text, wasStopped: halt == .stopped)
    }

    /// Asks the sender of a streamed answer to end it. Without a connection, this does nothing.
    public func stop(_ seq: UInt64, in conversation: ConversationID) {
        signal(ClientSignal(.stop(seq: seq), in: conversation))
    }

    /// Registers a new answer. The returned stream ends when no more pieces should be read from the application.
    private func beginAnswer(_ place: MessagePlace, mayBeStopped: Bool) -> AsyncStream<Void> {
        let (stream, sink) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        if end == nil { halts[place] = sink } else { sink.finish() }
        machine.answers.begin(place, mayBeStopped: mayBeStopped, now: now)
        schedule()
        return stream
    }

    private func append(_ text: String, to place: MessagePlace) throws(CancellationError) {
        var actions: [ConnectionMachine.Action] = []
        guard let piece = machine.answers.add(text, to: place, into: &actions) else { throw CancellationError() }
        // Nodes do not send a device its own pieces, so the piece is added to the journal from which this device shows
        // its chats.
        journal?.items.append(.frame(ClientSignal(.append(piece), in: place.conversation).text))
        if machine.isOpen { machine.answers.pump(now: now, into: &actions) }
        perform(actions)
    }

    private func endAnswer(_ place: MessagePlace) -> (text: String, halt: OutgoingAnswers.Halt?) {
        halts[place] = nil
        return machine.answers.end(place)
    }

    /// Ends the answer with an edit that has its whole text, shortened if the cluster refuses it as too large. Returns
    /// the text that the cluster has accepted.
    private func commit(_ text: String, type: String, to place: MessagePlace, as stage: StreamStage)
        async throws(RoostError)
        -> String
    {
        var end = ClientChange(
            id: nil, conversation: place.conversation, target: place.seq, kind: .edit(text: text, type: type))
        end.stream = stage
        do {
            _ = try await submit(end).accepted()
            return text
        } catch {
            guard error.code == .tooLarge, !text.isEmpty else { throw error }
            return try await commit(OutgoingAnswers.shortened(text), type: type, to: place, as: .interrupted)
        }
    }

    private static let tooLong = RoostError(
        .tooLarge, "the answer is longer than the cluster's max_content, and was cut off: send it as several messages")
}
