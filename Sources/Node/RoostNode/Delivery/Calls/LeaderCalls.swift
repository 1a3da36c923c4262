import NIOCore
import RoostChat
import RoostCore
internal import RoostStorageAPI

/// Sends this node's proposals and reads to the leader, and retries until they are answered or time out.
final class LeaderCalls: NodePart {
    /// One of several reads that are made at once, each on its own terms.
    struct Call {
        fileprivate let request: ReadRequest
        fileprivate let partition: PartitionID
        fileprivate let patience: Patience
        fileprivate let deadline: UInt64?

        init(_ read: some PartitionRead, of partition: PartitionID, _ patience: Patience = .waits, deadline: UInt64?) {
            request = read.request
            self.partition = partition
            self.patience = patience
            self.deadline = deadline
        }
    }

    let life: NodeLife
    private let links: Links
    private let streams: IncomingStreams
    private let replicas: Replicas
    let witnesses: Witnesses
    private var calls: CallTable

    init(_ life: NodeLife, _ links: Links, _ streams: IncomingStreams, _ replicas: Replicas, _ witnesses: Witnesses) {
        (self.life, self.links, self.streams, self.replicas) = (life, links, streams, replicas)
        self.witnesses = witnesses
        calls = CallTable(epoch: life.facts.epoch)
    }

    static func of(_ node: isolated Node) -> LeaderCalls { node.leaders }

    var unanswered: Int { calls.count }

    /// - Parameters:
    ///   - target: the node to ask; nil for the partition's leader.
    ///   - deadline: on the node's clock. The call never takes longer than `proposal_timeout_ms`.
    ///   - addressees: nodes that other calls of this turn go to, and that can therefore witness a read for free.
    @discardableResult
    func call(
        _ kind: CallKind, partition given: PartitionID? = nil, to target: NodeID? = nil, patience: Patience = .waits,
        deadline: UInt64? = nil, addressees: [NodeID] = [],
        remade: (@Sendable (Command) -> Command?)? = nil,
        _ completion: @escaping @Sendable (CallOutcome) -> Void
    ) -> UInt64 {
        let body: CallTable.Call.Body
        let partition: PartitionID = given ?? home(of: kind)
        var isIdentified = false
        switch kind {
        case .propose(let command):
            guard let command = command.spoken(in: links.spoken) else { return refuseLater(completion) }
            isIdentified = command.needsIdentity
            // Large enough for most commands, to avoid regrowing.
            var buffer = ByteBufferAllocator().buffer(capacity: 512)
            ProposedCommand(call: isIdentified ? nextIdentity(in: partition) : nil, command).encode(into: &buffer)
            body = .propose(buffer)
        case .read(let request):
            guard let request = request.spoken(in: links.spoken) else { return refuseLater(completion) }
            body = .read(request)
        }
        if patience == .skipsLeaderless, streams.isLeaderless(partition) { return refuseLater(completion) }
        let timeout = UInt64(context.configuration.timing.proposalTimeoutMilliseconds) * 1_000_000
        let id = calls.add(
            CallTable.Call(
                partition: partition, body: body, isIdentified: isIdentified, target: target, patience: patience,
                deadline: min(deadline ?? .max, now + timeout), remade: remade,
                completion: completion))
        dispatch(id, witnessedAmong: addressees)
        return id
    }

    /// For a call that cannot succeed, such as one from a newer protocol version, which some node could not decode.
    private func refuseLater(_ completion: @escaping @Sendable (CallOutcome) -> Void) -> UInt64 {
        context.clock.schedule(after: 0) { completion(.unavailable) }
        return 0
    }

    /// - Parameter target: as for `call`.
    @discardableResult
    func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID? = nil, at target: NodeID? = nil, deadline: UInt64? = nil,
        _ completion: @escaping @Sendable (Result<Read.Answer, Rejection>) -> Void
    ) -> UInt64 {
        call(.read(read.request), partition: partition, to: target, deadline: deadline) { outcome in
            completion(read.result(outcome.answer))
        }
    }

    /// That of the call which is made next.
    private func nextIdentity(in partition: PartitionID) -> CallIdentity {
        CallIdentity(
            caller: RaftPeer(node: me, store: life.facts.store), id: calls.next, oldest: calls.oldest(of: partition))
    }

    /// A proposal whose outcome nobody waits for.
    func proposeQuietly(_ command: Command, partition: PartitionID) {
        call(.propose(command), partition: partition) { _ in }
    }

    /// Makes the calls at once. The outcomes are in their order.
    func callEach(
        _ list: [(PartitionID, CallKind)], _ patience: Patience = .waits, deadline: UInt64? = nil,
        _ completion: @escaping @Sendable ([CallOutcome]) -> Void
    ) {
        let addressees: [NodeID] = streams.leaders(of: list.lazy.map(\.0))
        gather(list, completion) {
            call($0.1, partition: $0.0, patience: patience, deadline: deadline, addressees: addressees, $1)
        }
    }

    /// Makes the reads at once. The outcomes are in their order.
    func callEach(_ reads: [Call], _ completion: @escaping @Sendable ([CallOutcome]) -> Void) {
        let addressees: [NodeID] = streams.leaders(of: reads.lazy.map(\.partition))
        gather(reads, completion) {
            call(
                .read($0.request), partition: $0.partition, patience: $0.patience, deadline: $0.deadline,
                addressees: addressees, $1)
        }
    }

    /// Makes the calls at once, each to the partition that it names.
    func callEach(_ kinds: [CallKind], _ completion: @escaping @Sendable ([CallOutcome]) -> Void) {
        callEach(kinds.map { (home(of: $0), $0) }, .waits, completion)
    }

    private func home(of kind: CallKind) -> PartitionID {
        switch kind {
        case .propose(let command): command.partition(count: context.partitionCount) ?? 0
        case .read(let request): request.partition(count: context.partitionCount) ?? 0
        }
    }

    /// Asks the nodes at once. The outcomes are in their order.
    func callEach(
        of nodes: [NodeID], _ request: ReadRequest, deadline: UInt64?,
        _ completion: @escaping @Sendable ([CallOutcome]) -> Void
    ) {
        gather(nodes, completion) { call(.read(request), to: $0, deadline: deadline, $1) }
    }

    /// Asks this node's own replicas at once. The outcomes are in the order of the reads.
    func callEach(
        here requests: [ReadRequest], deadline: UInt64?, _ completion: @escaping @Sendable ([CallOutcome]) -> Void
    ) {
        gather(requests, completion) { call(.read($0), to: me, deadline: deadline, $1) }
    }

    private func gather<Item>(
        _ items: [Item], _ completion: @escaping @Sendable ([CallOutcome]) -> Void,
        _ start: (Item, @escaping @Sendable (CallOutcome) -> Void) -> UInt64
    ) {
        guard !items.isEmpty else { return completion([]) }
        let gathering = Gathering(items.count, context: context, done: completion)
        for (place, item) in items.enumerated() {
            _ = start(item) { outcome in gathering.onCore { $0.take(outcome, at: place) } }
        }
    }

    /// - Parameter addressees: nil for a call that is repeated. The leader then proves its leadership by itself.
    private func dispatch(_ id: UInt64, witnessedAmong addressees: [NodeID]? = nil) {
        guard let call = calls[id], let leader = call.target ?? streams.leader(of: call.partition),
            links.isReachable(leader)
        else { return }
        calls.sent(id, at: now, to: .init(node: leader, epoch: links.epoch(of: leader) ?? 0))
        switch call.body {
        case .propose(let command):
            links.send(proposal: Proposal(id: id, partition: call.partition, command: command), to: leader)
        case .read(let request):
            let read: ReadCall = ReadCall(id: id, partition: call.partition, request: request)
            guard let addressees, call.target == nil, leader != me || needsProof(read),
                let witness = witnesses.name(for: call.partition, ledBy: leader, addressees: addressees)
            else { return links.send(read: read, to: leader) }
            calls.named(witness, for: id)
            links.send(read: WitnessedRead(read, witness: witness.node), to: leader)
        }
    }

    /// That depends on the leader's state, so only a node that leads the partition can tell.
    private func needsProof(_ read: ReadCall) -> Bool {
        replicas[read.partition]?.onCore { inPlace(&$0.state) { read.request.audience(in: $0) } } == .provenLeader
    }

    /// All unanswered calls of a partition again, in their order.
    func resend(of partition: PartitionID) {
        for id in calls.ids(of: partition) {
            if calls[id]?.sentAt != nil { context.counters.proposalsResent.increment() }
            dispatch(id)
        }
    }

    func received(_ result: ProposalResult, from node: NodeID) {
        switch result.outcome {
        case .applied(.rejected(.outOfOrder)):
            // An earlier send is missing from the log, or was answered without an entry. The next retry resends all of
            // them in order. If that keeps failing, the outcome is unknown.
            if calls.outOfOrder(result.id) == nil { giveUp([result.id]) }
        case .applied(let answer):
            guard let call = calls.remove(result.id) else { return }
            // A call that went to several leaders may have a copy that still commits, so one refusal does not settle
            // it.
            if call.isScattered, case .rejected = answer { return call.completion(.unavailable) }
            call.completion(.applied(answer))
        case .notLeader(let hint):
            notLeader(result.id, said: node, hint: hint)
        }
    }

    func received(_ reply: ReadReply, from node: NodeID) {
        switch reply.outcome {
        case .answered(let answer): calls.remove(reply.id)?.completion(.read(answer))
        case .claimed(let claim, let answer):
            guard let witness = calls.takeWitness(of: reply.id) else { return }
            witnesses.check(claim, with: witness) { [self, id = reply.id] isProven in
                if isProven { calls.remove(id)?.completion(.read(answer)) } else { dispatch(id) }
            }
        case .notLeader(let hint): notLeader(reply.id, said: node, hint: hint)
        }
    }

    /// Follows the hint only if this node knows no better. The retry waits for the next tick, so that two misinformed
    /// nodes do not bounce a call between them.
    private func notLeader(_ id: UInt64, said node: NodeID, hint: NodeID?) {
        guard let call = calls[id] else { return }
        // The node that was asked has no replica.
        guard call.target == nil else { return giveUp([id]) }
        calls.unsent(id)
        if let hint, hint != me, replicas[call.partition] == nil {
            streams.follow(hint, saidBy: node, in: call.partition)
        }
    }

    func retry() {
        let now = context.clock.now()
        witnesses.tick()
        giveUp(calls.expired(at: now, isLeaderless: streams.isLeaderless))
        if configuration.planted.contains(.callsNeverRetried) { return }
        let retry = UInt64(configuration.timing.proposalRetryMilliseconds) * 1_000_000
        for partition in calls.waiting(since: now > retry ? now - retry : 0) { resend(of: partition) }
    }

    /// Fails the calls, in order.
    func giveUp(_ ids: [UInt64]) {
        for id in ids { calls.remove(id)?.completion(.unavailable) }
    }

    func stop() {
        witnesses.stop()
        giveUp(calls.calls.keys.sorted())
    }
}

/// Gathers the outcomes of several calls.
private actor Gathering {
    nonisolated let context: NodeContext
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }
    private var outcomes: [CallOutcome]
    private var missing: Int
    private let done: @Sendable ([CallOutcome]) -> Void

    init(_ count: Int, context: NodeContext, done: @escaping @Sendable ([CallOutcome]) -> Void) {
        (self.context, self.done, missing) = (context, done, count)
        outcomes = Array(repeating: .unavailable, count: count)
    }

    func take(_ outcome: CallOutcome, at place: Int) {
        outcomes[place] = outcome
        missing -= 1
        if missing == 0 { done(outcomes) }
    }
}

extension Gathering: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which `onCore` checks.
    func enter<T: Sendable>(_ body: (isolated Gathering) -> T) -> T { body(self) }
}
