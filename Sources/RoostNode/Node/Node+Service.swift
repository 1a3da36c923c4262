import NIOCore
package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// What HTTP, WebSocket and admin ask of the node.
extension Node: NodeService {
    package nonisolated var configuration: ClusterConfig { context.configuration }
    package nonisolated var nodeID: NodeID { context.id }
    package nonisolated func wall() -> Int64 { context.clusterTime }
    package nonisolated func now() -> UInt64 { context.clock.now() }
    package func makeUUID() async -> UUID128 { .version4(using: &generator) }

    package func propose(_ command: Command) async -> CommandResult {
        if let parent = TraceParent.current, let send = command.sending {
            beginTrace(TracedMessage(parent, sender: send.sender, id: send.id))
        }
        guard let given = command.sending, given.needsScreening(context) else {
            return await propose(command, deadline: CallDeadline.current)
        }
        let verdict = await withCheckedContinuation { (continuation: CheckedContinuation<Screening.Verdict, Never>) in
            Screening.screen(given, at: self, deadline: CallDeadline.current) { continuation.resume(returning: $0) }
        }
        switch verdict {
        case .accept(let send):
            return await propose(.send(send), deadline: CallDeadline.current.map { $0 + (context.judgingTime ?? 0) })
        case .reject(let rejection, _): return .rejected(rejection)
        case .settled(let result): return result
        }
    }

    private func propose(_ command: Command, deadline: UInt64?) async -> CommandResult {
        await withCheckedContinuation { continuation in
            call(.propose(command), deadline: deadline) { continuation.resume(returning: $0.result) }
        }
    }

    package func read(_ request: ReadRequest, of partition: PartitionID?) async -> ReadAnswer {
        await withCheckedContinuation { continuation in
            call(.read(request), partition: partition, deadline: CallDeadline.current) {
                continuation.resume(returning: $0.answer)
            }
        }
    }

    package func read(_ request: ReadRequest, at node: NodeID) async -> ReadAnswer {
        guard isReachable(node) else { return .failure(.unavailable) }
        return await withCheckedContinuation { continuation in
            call(.read(request), to: node, deadline: CallDeadline.current) { continuation.resume(returning: $0.answer) }
        }
    }

    package func partitionPlacement() async -> PartitionPlacement {
        PartitionPlacement(
            ringVersion: ring?.version ?? 0, holders: layout, peers: peers.keys.filter { $0 != me }.sorted(),
            led: Set(partitions.keys.filter { leader(of: $0) == me }))
    }

    package func readAll(_ make: @Sendable (PartitionID) -> ReadRequest) async -> [ReadAnswer] {
        await withCheckedContinuation { continuation in
            readAll(make, deadline: CallDeadline.current) { continuation.resume(returning: $0) }
        }
    }

    func readAll(
        _ make: (PartitionID) -> ReadRequest, deadline: UInt64? = nil,
        _ completion: @escaping @Sendable ([ReadAnswer]) -> Void
    ) {
        let gathering = Gathering(count: partitionCount, context: context, done: completion)
        for index in 0..<partitionCount {
            let partition = PartitionID(UInt16(index))
            call(.read(make(partition)), partition: partition, deadline: deadline) { outcome in
                gathering.assumeIsolated { $0.take(index, outcome.answer) }
            }
        }
    }

    package func replicaStatus(of partition: PartitionID, index: UInt64, at node: NodeID) async -> ReplicaStatus? {
        await withCheckedContinuation { continuation in
            ask(ReplicaRead(index: index), of: partition, at: node, deadline: CallDeadline.current) {
                continuation.resume(returning: try? $0.get())
            }
        }
    }

    package func revokeSessions(of user: UserID) async { revokedHere(user, announce: true) }
}

/// Gathers one answer of each partition.
private actor Gathering {
    nonisolated let context: NodeContext
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }
    private var answers: [ReadAnswer]
    private var missing: Int
    private let done: @Sendable ([ReadAnswer]) -> Void

    init(count: Int, context: NodeContext, done: @escaping @Sendable ([ReadAnswer]) -> Void) {
        self.context = context
        answers = Array(repeating: .failure(.unavailable), count: count)
        missing = count
        self.done = done
    }

    func take(_ index: Int, _ answer: ReadAnswer) {
        answers[index] = answer
        missing -= 1
        if missing == 0 { done(answers) }
    }
}
