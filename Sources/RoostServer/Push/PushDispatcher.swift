internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Adds names and badges to the pushes that a node has decided on, and hands them to their providers.
struct PushDispatcher: FeaturePart {
    typealias Done = @Sendable (Push, Push.Outcome) -> Void

    /// A push goes out without its name or badge rather than wait longer for them.
    private static let lookupMilliseconds = 2_000
    private static let badgesARead = 128

    let services: Services
    private let providers: [PushSubscription.Provider: any PushProvider]
    private let task = NIOLockedValueBox<Task<Void, Never>?>(nil)

    init(services: Services) {
        // One line in ten seconds at most, since users can make pushes fail at will.
        let gate = NIOLockedValueBox(LogGate())
        let warn: @Sendable (String) -> Void = { line in
            if gate.withLockedValue({ $0.admits("push", at: .now()) }) { services.logger.warning("push: \(line)") }
        }
        self.services = services
        providers = PushSubscription.Provider.allCases.reduce(into: [:]) {
            $0[$1] = $1.sender.init(services, warn: warn)
        }
    }

    func start(at node: Node) async {
        // The node's window has no room for more, so nothing is ever dropped here.
        typealias Batches = AsyncStream<([Push], ByteBuffer, Done)>
        let (batches, queue) = Batches.makeStream(bufferingPolicy: .bufferingOldest(PushWindow.capacity))
        let sending = Task {
            await withDiscardingTaskGroup { group in
                for await (pushes, key, done) in batches {
                    group.addTask {
                        await send(pushes, key: key) { push, outcome in
                            if !Task.isCancelled { services.core.execute { done(push, outcome) } }
                        }
                    }
                }
            }
        }
        task.set(sending)
        await node.sendPushes { pushes, key, done in queue.yield((pushes, key, done)) }
    }

    func finish(at node: Node) async {
        await node.finishPushes()
        task.value?.cancel()
        await task.value?.value
    }

    private func send(_ pushes: [Push], key: ByteBuffer, _ done: @escaping Done) async {
        let payloads = await node.within(milliseconds: Self.lookupMilliseconds) { await lookUp(pushes) }
        await withDiscardingTaskGroup { group in
            for (kind, pushes) in Dictionary(grouping: pushes, by: \.subscription.provider) {
                group.addTask { await providers[kind]?.send(pushes, payloads, key: key, done) }
            }
        }
    }

    /// For many users it costs less to ask all partitions than to find out which.
    private func footprint(of users: [UserID]) async throws -> [PartitionID] {
        let count = node.configuration.partitions
        guard 4 * users.count <= count else { return PartitionSet(count: count).all }
        return PartitionSet(try await concurrently(users) { await node.footprint(of: $0) }.joined()).all
    }

    private func lookUp(_ pushes: [Push]) async -> PushPayloads {
        let users = Set(pushes.map(\.target.user)).sorted()
        let reads = users.chunks(of: Self.badgesARead).map { BadgesRead(of: $0) }
        async let counts = concurrently(reads, width: 2) { read in
            try await node.gather(from: footprint(of: read.users)) { _ in read }.whole().map(\.answer)
        }
        let senders = Array(Set(pushes.compactMap { $0.message?.sender }))
        let people = try? await node.byPartition(senders, of: \.uuid) { users, partition in
            (try? await node.ask(PeopleRead(users), of: partition)) ?? []
        }
        var payloads = PushPayloads()
        for person in people ?? [] { payloads.senders[person.user] = person }
        for (read, partitions) in zip(reads, (try? await counts) ?? []) {
            for counts in partitions { payloads.badges.merge(zip(read.users, counts), uniquingKeysWith: +) }
        }
        return payloads
    }
}
