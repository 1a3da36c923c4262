internal import NIOCore
public import RoostModel
internal import RoostProtocol

/// Hands incoming messages to the session's single consumer, which is the task that iterates over them.
extension RoostSession {
    /// The incoming messages and changes (which have a `change`) in order, for a single consumer. Asking for the next
    /// element acknowledges the previous one, so a slow consumer slows the server's deliveries. The sequence ends at
    /// `close()`, and throws if the session cannot continue.
    ///
    /// A message that is deleted or expires while it waits for the consumer comes without its content, and a message
    /// that is edited meanwhile comes with its new content. A message that the user clears or deletes for themselves
    /// does not come at all. A streamed answer, which is sent in pieces, comes once, when it has ended. So it may come
    /// after messages with a higher seq.
    public nonisolated var messages: Messages { Messages(session: self) }

    public struct Messages: AsyncSequence, Sendable {
        public typealias Element = Message
        let session: RoostSession
        public func makeAsyncIterator() -> Iterator { Iterator(session: session) }

        public struct Iterator: AsyncIteratorProtocol {
            let session: RoostSession
            public func next() async throws(RoostError) -> Message? { try await session.nextMessage() }
            public func next(isolation: isolated (any Actor)?) async throws(RoostError) -> Message? {
                try await session.nextMessage()
            }
        }
    }

    private func nextMessage() async throws(RoostError) -> Message? {
        guard let message = try await next(takeMessage) else { return nil }
        guard message.originDevice == .reader, message.change == nil, message.details?.stream != nil else {
            return message
        }
        // This streamed answer was rebuilt from its final edit, because an earlier run of the program acknowledged its
        // beginning. So the whole message is fetched. If that fails, the rebuilt one still has its text and sender.
        let path = "/conversations/\(message.conversation)/messages?seqs=\(message.seq)"
        let response = try? await client.call("GET", path, token: token?.token)
        return response.flatMap { Message(onlyOneOf: ByteBuffer(bytes: $0.body)) } ?? message
    }

    /// Returns the next batch of the journal, which is the ordered record of all that happens to the session. Asking
    /// for a batch confirms that the previous batch is stored.
    func nextBatch() async throws(RoostError) -> SessionJournal.Batch? {
        feed(.stored(journal?.handed ?? 0))
        return try await next {
            guard let waiting = journal, !waiting.items.isEmpty else { return nil }
            journal = SessionJournal(operations: waiting.operations, handed: machine.inbox.journaledCount)
            return SessionJournal.Batch(
                items: waiting.items, resumePoint: machine.start, cluster: machine.inbox.clusterID,
                restores: machine.restores, restoredAt: machine.restoredAt, newestSeen: machine.newestSeen,
                clusterTime: clusterTime, nodes: waiting.nodes, isLimited: isLimited)
        }
    }

    private func next<Value>(_ take: () -> Value?) async throws(RoostError) -> Value? {
        while true {
            if let value = take() { return value }
            if let end {
                try end.get()
                return nil
            }
            if Task.isCancelled { return nil }
            guard consumer == nil else { throw RoostError(.protocol, "messages can have only one consumer") }
            await withTaskCancellationHandler {
                await withCheckedContinuation { continuation in
                    consumer = continuation
                    // If the task was cancelled before the continuation was stored, the cancellation handler had
                    // nothing to resume.
                    if Task.isCancelled { wakeConsumer() }
                }
            } onCancel: {
                eventLoop.execute { self.assumeIsolated { $0.wakeConsumer() } }
            }
        }
    }

    private func takeMessage() -> Message? {
        var actions: [ConnectionMachine.Action] = []
        let message = machine.take(now: now, into: &actions)
        perform(actions)
        return message
    }
}
