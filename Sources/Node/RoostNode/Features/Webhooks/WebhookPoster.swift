import Logging
internal import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Makes a node's HTTP requests to applications. It posts events to webhooks, and asks the `before_send` hook whether a
/// message may be sent. The events come from *feeds*, the jobs by which a partition's leader follows its log for each
/// webhook.
final class WebhookPoster: NodeFeature {
    private struct Counts {
        var events: UInt64 = 0
        var failures: UInt64 = 0
    }

    let life: NodeLife
    private let parts: FeatureParts
    /// The webhooks that have a feed in each partition.
    private let hooks: [HookConfig]

    /// The client that makes the HTTP requests. It is nil once the node has stopped.
    fileprivate var sender: (any WebhookSender)?
    /// The counts of delivered events and failed requests, by the name of the webhook.
    private var counts: [String: Counts] = [:]
    /// The number of `before_send` requests, by their outcome.
    private var verdicts: [String: UInt64] = [:]
    /// The budget for `before_send` requests that are under way. It is smaller than the limit of connections to one
    /// host, because a flood must not make requests time out in a queue, which would let messages pass unchecked.
    /// A send that finds the budget used up is `rate_limited`.
    private var screenings = SharedBudget<UserID>(256)
    /// For each subject of a warning, the time from which it may be logged again.
    private var quietUntil: [String: UInt64] = [:]

    init(_ parts: FeatureParts) {
        life = parts.life
        self.parts = parts
        hooks = parts.life.context.configuration.features.hooks.filter(\.followsLog)
    }

    static func of(_ node: isolated Node) -> WebhookPoster { node.features.webhooks }

    func stop() { sender = nil }

    /// Logs a warning, at most once a minute for each subject.
    private func warnRarely(_ subject: String, _ detail: String) {
        guard now >= quietUntil[subject] ?? 0 else { return }
        quietUntil[subject] = now + 60_000_000_000
        context.logger.warning("\(subject): \(detail)")
    }

    // MARK: Feeds

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        hooks.map { hook in
            let feed = FeedDuty(
                name: hook.name, batch: hook.batch, holdSeconds: hook.holdSeconds,
                commitMilliseconds: configuration.timing.cursorCommitMilliseconds, seed: seeds.next())
            return Assignment(feed) { [node = life.handle] events, answer in
                let wanted = events.filter { hook.wants($0.type) }
                node.onCore { node in
                    guard !node.life.isRehearsal else { return answer(.postponed) }
                    Self.of(node).post(wanted[...], to: hook) { answer(.posted($0)) }
                }
            }
        }
    }

    /// Posts events to a webhook, usually in one request. It takes several if there are more events than the hook's
    /// batch size: a log entry can make two events, and a hook may accept only one at a time.
    private func post(
        _ events: ArraySlice<WebhookEvent>, to hook: HookConfig, _ done: @escaping @Sendable (FeedOutcome) -> Void
    ) {
        let batch = events.prefix(hook.batch)
        guard let event = Self.combine(batch) else { return done(.delivered) }
        let request = WebhookRequest(
            to: hook.endpoint, id: event.id, body: event.json, timeoutMilliseconds: hook.timeoutMilliseconds)
        sender?.post(
            request,
            callback { poster, result in
                guard poster.sender != nil else { return }
                let outcome = FeedOutcome(result)
                poster.record(outcome, of: hook, events: batch.count)
                guard outcome == .delivered else { return done(outcome) }
                poster.post(events.dropFirst(batch.count), to: hook, done)
            })
    }

    private static func combine(_ events: ArraySlice<WebhookEvent>) -> WebhookEvent? {
        guard events.count > 1, let last = events.last else { return events.first }
        let data = JSONText { $0.array(events) { json, event in json.raw { $0.writeImmutableBuffer(event.json) } } }
        let hash = StableHash.of(events.map(\.id).joined())
        return WebhookEvent(id: "batch_\(String(hash, radix: 36))", type: "batch", time: last.time, data: data.bytes)
    }

    private func record(_ outcome: FeedOutcome, of hook: HookConfig, events: Int) {
        switch outcome {
        case .delivered: return counts[hook.name, default: .init()].events += UInt64(events)
        case .failed(let reason, _): warnRarely("webhook \(hook.name) failed and will be retried", reason)
        case .tooLarge: warnRarely("webhook \(hook.name) refused a request as too large", "sending smaller batches")
        case .gone:
            warnRarely(
                "webhook \(hook.name) answered 410 and is paused", "POST /admin/hooks/\(hook.name)/resume continues it")
        }
        counts[hook.name, default: .init()].failures += 1
    }

    // MARK: before_send

    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion) {
        guard case .judge(let preview) = stage, let hook = configuration.features.beforeSend else {
            return done(.accept(send))
        }
        guard send.details?.stream == .open else { return ask(hook, about: send, preview, done) }
        // The message opens a streamed answer, whose later pieces the hook cannot check. So the account needs a
        // permission to stream.
        parts.leaders.ask(
            AccountRead(send.sender),
            callback { poster, result in
                guard case .success(let account) = result else { return done(.settled(.rejected(.unavailable))) }
                if account?.mayStream == true { return poster.ask(hook, about: send, preview, done) }
                done(.reject(.notAllowed, detail: "streaming: here only accounts with may_stream may stream"))
            })
    }

    private func ask(
        _ hook: BeforeSendConfig, about send: SendCommand, _ preview: SendPreview,
        _ done: @escaping Screening.Completion
    ) {
        guard let sender else { return done(.settled(.rejected(.unavailable))) }
        guard screenings.take(1, for: send.sender) else { return done(.settled(.rejected(.rateLimited))) }
        // The event's id is random, and not derived from the message's id. A client could reuse that id to get a cached
        // response for other content.
        let event = WebhookEvent(
            id: "ask_\(UUID128.version4(using: &life.generator))", type: "message.before_send", time: parts.clock.time,
            data: BeforeSend.question(about: send, preview))
        let request = WebhookRequest(
            to: hook.endpoint, id: event.id, body: event.json, timeoutMilliseconds: hook.timeoutMilliseconds)
        sender.post(
            request,
            callback { poster, result in
                poster.screenings.giveBack(1, of: send.sender)
                guard poster.sender != nil else { return done(.settled(.rejected(.unavailable))) }
                done(poster.verdict(on: send, in: result, of: hook))
            })
    }

    private func verdict(on send: SendCommand, in result: WebhookResult, of hook: BeforeSendConfig) -> Screening.Verdict
    {
        do {
            let answer = try BeforeSend(result, maxContent: configuration.limits.maxContent)
            verdicts[answer.action, default: 0] += 1
            return answer.verdict(on: send)
        } catch {
            verdicts["failure", default: 0] += 1
            let consequence = hook.acceptsOnFailure ? "accepted unchecked" : "refused until it responds"
            warnRarely("before_send failed, so messages are \(consequence)", error.reason)
            // The refusal is `unavailable`, so that clients keep the message and send it again.
            return hook.acceptsOnFailure ? .accept(send) : .settled(.rejected(.unavailable))
        }
    }

    // MARK: Metrics

    var metrics: [MetricsView.Family] {
        let statuses = parts.replicas.all.flatMap { $0.onCore { $0.replicaView.feedStatuses } }
        func perHook(
            _ name: String, _ kind: MetricsView.Kind, _ help: String, _ value: (Counts, [FeedStatus]) -> UInt64
        ) -> MetricsView.Family {
            let samples = hooks.map { hook in
                let number = value(counts[hook.name] ?? .init(), statuses.filter { $0.name == hook.name })
                return MetricsView.Sample(labels: [("hook", hook.name)], value: Double(number))
            }
            return MetricsView.Family(name: name, help: help, kind: kind, samples: samples)
        }
        let outcomes = configuration.features.beforeSend == nil ? [] : ["accept", "reject", "replace", "failure"]
        let families = [
            perHook("roost_hook_events_total", .counter, "Events delivered.") { counts, _ in counts.events },
            perHook("roost_hook_failures_total", .counter, "Requests that failed.") { counts, _ in counts.failures },
            perHook("roost_hook_lag_entries", .gauge, "Log entries to go, in partitions led here.") {
                $1.map(\.lag).reduce(0, +)
            },
            perHook("roost_hook_paused", .gauge, "1 while the hook is paused.") {
                $1.contains { $0.pauseReason != nil } ? 1 : 0
            },
            MetricsView.Family(
                name: "roost_before_send_total", help: "Calls of before_send.", kind: .counter,
                samples: outcomes.map { .init(labels: [("outcome", $0)], value: Double(verdicts[$0] ?? 0)) }),
        ]
        return families.filter { !$0.samples.isEmpty }
    }
}

extension Node {
    package func postWebhooks(by sender: any WebhookSender) { features.webhooks.sender = sender }
}

extension FeedOutcome {
    fileprivate init(_ result: WebhookResult) {
        switch result {
        case .success(let response) where response.isSuccess: self = .delivered
        case .success(let response) where response.status == 410: self = .gone
        case .success(let response) where response.status == 413: self = .tooLarge
        case .success(let response):
            self = .failed(
                "the endpoint answered \(response.status)",
                retryAfter: response.retryAfterSeconds.map { UInt64($0) * 1_000_000_000 })
        case .failure(let failure): self = .failed(failure.reason)
        }
    }
}
