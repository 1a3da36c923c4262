internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Adds names and badges to the pushes that a node has decided on, and hands them to their providers.
struct PushDispatcher: FeaturePart {
    typealias Done = @Sendable (Push, Push.Report) -> Void

    /// A push goes out without its name rather than wait longer for it, and an urgent one without its badge.
    private static let lookupMilliseconds = 2_000
    /// Other pushes wait this long for leaders that are busy counting, as after a start. They skip a partition that is down.
    private static let badgeMilliseconds: Int = 10_000
    private static let badgesARead = 128
    /// So long reports are gathered, so that each does not wake the core executor.
    private static let reportDelay = TimeAmount.milliseconds(10)

    let services: Services
    private let providers: [PushSubscription.Provider: any PushProvider]
    private let gate = NIOLockedValueBox(LogGate())
    private let reports = NIOLockedValueBox<[@Sendable () -> Void]>([])
    private let task = NIOLockedValueBox<Task<Void, Never>?>(nil)

    init(services: Services) throws(NodeRunError) {
        self.services = services
        do {
            providers = try PushSubscription.Provider.allCases.reduce(into: [:]) {
                $0[$1] = try $1.sender.init(services)
            }
        } catch {
            throw NodeRunError(.configuration, "\(error)")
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
                        await send(pushes, key: key) { push, report in
                            if !Task.isCancelled { hand(report, of: push, to: done) }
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

    private func hand(_ report: Push.Report, of push: Push, to done: @escaping Done) {
        // One line in ten seconds at most, since users can make pushes fail at will.
        if report.outcome != .rejected, !report.reason.isEmpty, gate.withLockedValue({ $0.admits("push", at: .now()) })
        {
            services.logger.warning("push: \(report.reason)\(report.suspicion.map { ". " + $0.advice } ?? "")")
        }
        let isFirst = reports.withLockedValue {
            $0.append { done(push, report) }
            return $0.count == 1
        }
        guard isFirst else { return }
        services.core.scheduleTask(in: Self.reportDelay) {
            for report in reports.withLockedValue({ exchange(&$0, with: []) }) { report() }
        }
    }

    private func send(_ pushes: [Push], key: ByteBuffer, _ done: @escaping Done) async {
        var allowed: [Push] = []
        for push in pushes {
            if let refusal = await refusal(of: push) { done(push, refusal) } else { allowed.append(push) }
        }
        let named = allowed.filter { !$0.subscription.terms.isAnonymous }
        let anonymous = allowed.filter(\.subscription.terms.isAnonymous).map(\.withoutSender)
        await withDiscardingTaskGroup { group in
            if !anonymous.isEmpty { group.addTask { await send(anonymous, showing: .ids, key: key, done) } }
            if !named.isEmpty { await send(named, showing: node.configuration.features.push.content, key: key, done) }
        }
    }

    /// Returns why a push is not sent, if the device's access has ended or is paused.
    private func refusal(of push: Push) async -> Push.Report? {
        let terms = push.subscription.terms
        // A ring names the caller, and the device could not answer it.
        if terms.isAnonymous, push.urgent != nil { return Push.Report(.skipped) }
        guard let isBacked = try? await services.authenticator.apiKeys.backs(.minted(key: terms.key)) else {
            return Push.Report(.postponed(seconds: 5), "the API keys cannot be read")
        }
        return isBacked ? nil : Push.Report(.rejected, "the API key that made the device's token is revoked")
    }

    private func send(_ pushes: [Push], showing content: PushConfig.Content, key: ByteBuffer, _ done: @escaping Done)
        async
    {
        var found = await withTaskExecutorPreference(OutboundClient.quietExecutor) { await lookUp(pushes) }
        found.content = content
        let payloads = found
        func isEmpty(_ push: Push) -> Bool { push.notice == .badge && payloads.badges[push.target.user] == nil }
        for push in pushes where isEmpty(push) {
            done(push, Push.Report(.postponed(seconds: 5), "a partition did not answer, so the badge is not known"))
        }
        await withDiscardingTaskGroup { group in
            for (kind, pushes) in Dictionary(grouping: pushes.filter { !isEmpty($0) }, by: \.subscription.provider) {
                group.addTask { await providers[kind]?.send(pushes, payloads, key: key, done) }
            }
        }
    }

    func lookUp(_ pushes: [Push]) async -> PushPayloads {
        let users = Set(pushes.map(\.target.user)).sorted()
        let preferences = Dictionary(
            pushes.map { ($0.target.user, NotifyPreferences(level: $0.subscription.level, blocked: $0.blocked)) }
        ) { $1 }
        let patience = pushes.contains { $0.urgent != nil } ? Self.lookupMilliseconds : Self.badgeMilliseconds
        async let counts = node.within(milliseconds: patience) {
            try await concurrently(users.chunks(of: Self.badgesARead), width: 2) {
                await badges(of: $0, preferences: preferences)
            }
        }
        var payloads = await node.within(milliseconds: Self.lookupMilliseconds) { await texts(of: pushes) }
        for badges in (try? await counts) ?? [] { payloads.badges.merge(badges, uniquingKeysWith: +) }
        return payloads
    }

    /// Returns the senders' names and the reminders' texts, without badges.
    private func texts(of pushes: [Push]) async -> PushPayloads {
        let senders = Array(Set(pushes.compactMap { $0.message?.sender }))
        let people = try? await node.byPartition(senders, of: \.uuid) { users, partition in
            (try? await node.ask(PeopleRead(users), of: partition)) ?? []
        }
        var payloads = PushPayloads(content: node.configuration.features.push.content)
        if payloads.content == .text { payloads.reminders = await node.reminderTexts(of: pushes) }
        for person in people ?? [] { payloads.senders[person.user] = person }
        return payloads
    }

    /// A partition is asked only about those who have something in it. For any other it would search its tables.
    private func badges(of users: [UserID], preferences: [UserID: NotifyPreferences]) async -> [UserID: UInt64] {
        let count = node.configuration.partitions
        let homes = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: count) }
        var footprints: [UserID: PartitionSet] = [:]
        for (home, found) in await node.gather(from: homes.keys.sorted(), { BadgeSourcesRead(of: homes[$0] ?? []) })
            .value
        {
            for (user, footprint) in zip(homes[home] ?? [], found) { footprints[user] = footprint }
        }
        var asked: [PartitionID: [UserID]] = [:]
        for user in users {
            for partition in (footprints[user] ?? PartitionSet(count: count)).all {
                asked[partition, default: []].append(user)
            }
        }
        let answers =
            if users.contains(where: { preferences[$0] != .standard }) {
                await node.gather(from: asked.keys.sorted()) { [asked] partition in
                    let members = asked[partition] ?? []
                    return PriorityBadgesRead(of: members, preferences: members.map { preferences[$0] ?? .standard })
                }
            } else {
                await node.gather(from: asked.keys.sorted()) { [asked] in BadgesRead(of: asked[$0] ?? []) }
            }
        var badges = Dictionary(users.map { ($0, UInt64(0)) }, uniquingKeysWith: +)
        for (partition, counts) in answers.value {
            badges.merge(zip(asked.removeValue(forKey: partition) ?? [], counts), uniquingKeysWith: +)
        }
        for user in asked.values.joined() { badges[user] = nil }
        return badges
    }
}

extension Push {
    /// The push without the id of its message's sender, from which the username could be worked out.
    fileprivate var withoutSender: Push {
        guard case .message(var message, let isMention) = notice else { return self }
        var push = self
        message.sender = UserID(.zero)
        push.notice = .message(message, mention: isMention)
        return push
    }
}
