internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import Synchronization

/// Adds names and badges to the pushes that a node has decided on, and hands them to Web Push or the webhook.
struct PushDispatcher: FeaturePart {
    typealias Done = @Sendable (Push, Push.Outcome) -> Void

    /// A push goes out without its name or badge rather than wait longer for them.
    private static let lookupMilliseconds = 2_000
    private static let badgesARead = 128

    let services: Services
    private let webhooks: SignedWebhookSender
    private let webPush: WebPushClient
    private let warnings: Warnings
    private let task = NIOLockedValueBox<Task<Void, Never>?>(nil)

    init(services: Services) {
        let warnings = Warnings(services.logger)
        self.services = services
        // An answer may list every token of its call.
        webhooks = SignedWebhookSender(outbound: services.outbound, core: services.core, maxContent: 1 << 20)
        self.warnings = warnings
        webPush = WebPushClient(services.node.configuration.push, outbound: services.outbound) { warnings.add($0) }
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
            for push in pushes where push.subscription.provider == .webpush {
                group.addTask {
                    done(push, await webPush.send(push, payload: payloads.webPush(push), key: key, now: node.wall()))
                }
            }
            for call in PushWebhook.calls(for: pushes.filter { $0.subscription.provider == .webhook }) {
                group.addTask { for (push, outcome) in await post(call, payloads) { done(push, outcome) } }
            }
        }
    }

    private func lookUp(_ pushes: [Push]) async -> PushPayloads {
        let users = Set(pushes.map(\.target.user)).sorted()
        let reads = users.chunks(of: Self.badgesARead).map { BadgesRead(of: $0) }
        async let counts = concurrently(reads, width: 2) { read in try await node.askAll { _ in read } }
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

    private func post(_ call: PushWebhook, _ payloads: PushPayloads) async -> [(Push, Push.Outcome)] {
        guard let hook = node.configuration.hooks.first(where: { $0.wants(call.subject.type) }) else {
            if call.subject.message != nil { warnings.add(PushRoutes.noHook) }
            return call.users.joined().map { ($0, .dropped) }
        }
        let now = node.wall()
        switch await webhooks.send(call.request(to: hook, payloads, now: now), at: Int(now / 1_000_000)) {
        case .success(let response):
            if !response.isSuccess { warnings.add("hook \(hook.name) answered \(response.status)") }
            return call.outcomes(response)
        case .failure(let failure):
            warnings.add("hook \(hook.name): \(failure.reason)")
            return call.outcomes(nil)
        }
    }
}

/// Logs one line in ten seconds at most, since users can make pushes fail at will.
private final class Warnings: Sendable {
    private let logger: Logger
    private let next = Mutex(ContinuousClock.now)

    init(_ logger: Logger) { self.logger = logger }

    func add(_ line: String) {
        next.withLock { next in
            guard next <= .now else { return }
            next = .now + .seconds(10)
            logger.warning("push: \(line)")
        }
    }
}
