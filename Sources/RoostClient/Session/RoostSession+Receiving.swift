internal import NIOCore
public import RoostModel
internal import RoostProtocol

/// Hands what has arrived to the one consumer.
extension RoostSession {
    /// Messages and changes (which have a `change`) in order, for a single consumer. Asking for the next one
    /// acknowledges the previous one, so a slow consumer slows the server's deliveries. Ends at `close()`, and throws
    /// if the session cannot continue.
    ///
    /// A message that is deleted or expires while it waits for the consumer comes without its content, and one that is
    /// edited with its new content. One that the user clears or deletes for themselves does not come at all. A
    /// streamed answer comes once, when it has ended, so it may come after messages with a higher seq.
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
        // An earlier run had its beginning. Without a node's help it has its text and sender all the same.
        let path = "/conversations/\(message.conversation)/messages?seqs=\(message.seq)"
        let answer = try? await client.call("GET", path, token: token?.token)
        return answer.flatMap { Message(onlyOneOf: ByteBuffer(bytes: $0.body)) } ?? message
    }

    /// Asking for a batch says that the one before is stored.
    func nextBatch() async throws(RoostError) -> SessionJournal.Batch? {
        feed(.stored(journal?.handed ?? 0))
        return try await next {
            guard let waiting = journal, !waiting.items.isEmpty else { return nil }
            journal = SessionJournal(operations: waiting.operations, handed: machine.inbox.journaledCount)
            return SessionJournal.Batch(
                items: waiting.items, resumePoint: machine.start, cluster: machine.inbox.clusterID,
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
                    // Cancelled before the continuation was there: the handler found none.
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
