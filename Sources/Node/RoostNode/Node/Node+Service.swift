package import NIOCore
package import RoostChat
package import RoostCore
package import RoostProtocol

/// Produces this node's status report for operators. Calls back on the core executor.
package typealias StatusWriter = @Sendable (@escaping @Sendable (ByteBuffer) -> Void) -> Void

/// What a node tells the other nodes' dashboards: how it is, and how it was.
package enum StatusKind: Sendable { case present, history }

/// What HTTP, WebSocket and admin ask of the node.
extension Node: NodeService {
    package nonisolated var configuration: ClusterConfig { context.configuration }
    package nonisolated var nodeID: NodeID { context.id }
    package nonisolated func wall() -> Int64 { context.clusterTime }
    package nonisolated func now() -> UInt64 { context.clock.now() }
    package func clusterID() async -> UUID128 { ring.record?.clusterID ?? .zero }
    package func isRehearsal() async -> Bool { life.isRehearsal }

    package func makeUUID() async -> UUID128 { .version4(using: &life.generator) }

    package func propose(_ command: Command) async -> CommandResult {
        if let parent = TraceParent.current, let send = command.sending {
            tracer.begin(TracedMessage(parent, sender: send.sender, id: send.id))
        }
        guard let given = command.sending, given.needsScreening(context) else {
            return await call(.propose(command)).result
        }
        switch await screen(given) {
        case .accept(let send):
            let deadline = CallDeadline.current.map { $0 + (context.judgingTime ?? 0) }
            return await call(.propose(.send(send)), deadline: deadline).result
        case .reject(let rejection, _): return .rejected(rejection)
        case .settled(let result): return result
        }
    }

    func screen(_ send: SendCommand) async -> Screening.Verdict {
        await withCheckedContinuation { continuation in
            features.screening.screen(send, deadline: CallDeadline.current) { continuation.resume(returning: $0) }
        }
    }

    package func propose(atOnce commands: [Command], to partition: PartitionID) async -> [CommandResult] {
        await withCheckedContinuation { continuation in
            leaders.callEach(commands.map { (partition, .propose($0)) }, .waits, deadline: CallDeadline.current) {
                continuation.resume(returning: $0.map(\.result))
            }
        }
    }

    package func read(_ request: ReadRequest, of partition: PartitionID?) async -> ReadAnswer {
        await call(.read(request), partition: partition).answer
    }

    package func read(_ request: ReadRequest, at node: NodeID) async -> ReadAnswer {
        links.isReachable(node) ? await call(.read(request), to: node).answer : .failure(.unavailable)
    }

    package func read(_ request: ReadRequest, of partition: PartitionID, at node: NodeID) async -> ReadAnswer {
        guard node == context.id || links.isReachable(node) else { return .failure(.unavailable) }
        return await call(.read(request), partition: partition, to: node).answer
    }

    package func read(
        among partitions: [PartitionID], _ patience: Patience, _ make: @Sendable (PartitionID) -> ReadRequest
    ) async -> [ReadAnswer] {
        let reads = partitions.map { ($0, CallKind.read(make($0))) }
        return await withCheckedContinuation { continuation in
            leaders.callEach(reads, patience, deadline: CallDeadline.current) {
                continuation.resume(returning: $0.map(\.answer))
            }
        }
    }

    package func readHome<Read: HomeRead>(
        _ read: Read, _ patience: Patience
    ) async -> Result<HomeAnswer<Read.Answer>, Rejection> {
        await withCheckedContinuation { continuation in
            leaders.askHome(read, patience, deadline: CallDeadline.current) { continuation.resume(returning: $0) }
        }
    }

    private func call(
        _ kind: CallKind, partition: PartitionID? = nil, to node: NodeID? = nil,
        deadline: UInt64? = CallDeadline.current
    ) async -> CallOutcome {
        await withCheckedContinuation { continuation in
            leaders.call(kind, partition: partition, to: node, deadline: deadline) {
                continuation.resume(returning: $0)
            }
        }
    }

    // MARK: Users

    package func openSession(_ request: SessionRequest) async -> Result<any PendingSession, SessionRefusal> {
        await entrance.admit(request, to: self)
    }

    package func revokeSessions(of user: UserID) async { signOut(user, everywhere: true) }

    package func knock(_ sender: Viewer, at host: UserID) async -> Reception {
        await withCheckedContinuation { answered in
            Contacts.of(self).knock(sender, at: host) { answered.resume(returning: $0) }
        }
    }

    package func strangers(among people: [Person], to viewer: Viewer) async -> Set<UserID>? {
        await withCheckedContinuation { answered in
            Contacts.of(self).strangers(among: people, to: viewer, deadline: CallDeadline.current) {
                answered.resume(returning: $0)
            }
        }
    }

    package func presence(of users: [UserID]) async -> [PresenceView] {
        users.flatMap { user in
            gossip.presence.sessions(of: user).map {
                PresenceView(
                    user: user, device: $0.entry.device, node: $0.node, session: $0.entry.session, online: true,
                    since: $0.entry.since)
            }
        }
    }

    package func onlineUsers(after user: UserID?, limit: Int) async -> [UserID] {
        gossip.presence.users(after: user, limit: limit)
    }

    package func lastOnline(user: UserID, device: DeviceID) async -> Int64? {
        gossip.lastOnline(user, device)
    }

    // MARK: Signing keys

    /// Adds a key, which starts a rotation. If one is already in progress, returns its key.
    package func rotateSigningKey() async -> Result<SigningKey, Rejection> {
        if let pending = await refreshSigningKeys()?.first(where: { $0.activeAt == 0 }) { return .success(pending) }
        let key = signing.makeKey()
        if case .rejected(let rejection) = await propose(Command(key)) { return .failure(rejection) }
        return .success(key)
    }

    package func signingKeys() async -> [SigningKey] {
        if !signing.keys.isEmpty { return signing.keys }
        return (try? await read(SigningKeysRead()).get()) ?? []
    }

    /// Asks partition 0, so that a token is not refused because its key is new.
    package func refreshSigningKeys() async -> [SigningKey]? {
        guard case .success(let keys) = await read(SigningKeysRead()), !keys.isEmpty else { return nil }
        signing.learned(keys)
        return keys
    }

    // MARK: Operators

    package func partitionPlacement() async -> PartitionPlacement {
        PartitionPlacement(
            ringVersion: ring.version, holders: ring.layout, peers: links.others,
            led: Set(streams.partitions(ledBy: context.id).filter { replicas[$0] != nil }),
            unconfirmed: unconfirmedPartitions, isRehearsal: life.isRehearsal)
    }

    package func replicaStatus(of partition: PartitionID, index: UInt64, at node: NodeID) async -> ReplicaStatus? {
        let read = ReplicaRead(index: index)
        return try? read.result(await call(.read(read.request), partition: partition, to: node).answer).get()
    }

    package func status(of node: NodeID) async -> ByteBuffer? {
        try? NodeStatusRead().result(await read(NodeStatusRead().request, at: node)).get()
    }

    package func tellStatus(_ kind: StatusKind = .present, by writer: @escaping StatusWriter) {
        statusWriters[kind] = writer
    }

    package func untilReady() async { await withCheckedContinuation { startup.whenReady($0) } }
    package func drain() async { await departure.drain(on: self) }

    /// The node stopped because it was removed.
    package var isRemoved: Bool { departure.isRemoved && life.hasFailed }

    package func join(_ member: RingMember) async -> Result<JoinGrant, RingRefusal> {
        await withCheckedContinuation { continuation in join(member) { continuation.resume(returning: $0) } }
    }

    package func leave(_ node: NodeID) async -> Result<Void, RingRefusal> {
        await RingChanges.of(self).leave(node, through: self)
    }

    package func remove(_ node: NodeID, force: Bool) async -> Result<Void, RingRefusal> {
        await RingChanges.of(self).remove(node, force: force, through: self)
    }

    package func setReplication(_ copies: Int, force: Bool) async -> Result<Void, RingRefusal> {
        await RingChanges.of(self).setReplication(copies, force: force, through: self)
    }
}
