import Logging
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// What a node keeps about its calls to applications.
struct WebhookActivity: Sendable {
    struct Counts: Sendable {
        var events: UInt64 = 0
        var failures: UInt64 = 0
    }

    /// By the name of the hook.
    var hooks: [String: Counts] = [:]
    /// By what `before_send` answered.
    var verdicts: [String: UInt64] = [:]
    /// Calls of `before_send` that are under way. Fewer than the connections to one host: a flood must not make calls
    /// time out in a queue, which would let messages pass unseen.
    var screenings = SharedBudget<UserID>(256)
    /// When each endpoint's failures may be logged again.
    var quietUntil: [String: UInt64] = [:]
}

extension Node {
    /// Usually one request. An entry can make two events, though, and a hook may take only one at a time.
    func post(
        _ events: ArraySlice<WebhookEvent>, to hook: HookConfig, _ done: @escaping @Sendable (FeedOutcome) -> Void
    ) {
        let batch = events.prefix(hook.batch)
        guard let event = Self.combine(batch) else { return done(.delivered) }
        let request = WebhookRequest(
            to: hook.endpoint, id: event.id, body: event.json, timeoutMilliseconds: hook.timeoutMilliseconds)
        context.webhooks.post(request) { [weak self] result in
            self?.onCore { node in
                guard !node.isStopped else { return }
                let outcome = FeedOutcome(result)
                node.record(outcome, of: hook, events: batch.count)
                guard outcome == .delivered else { return done(outcome) }
                node.post(events.dropFirst(batch.count), to: hook, done)
            }
        }
    }

    private static func combine(_ events: ArraySlice<WebhookEvent>) -> WebhookEvent? {
        guard events.count > 1, let last = events.last else { return events.first }
        let data = JSONText { $0.array(events) { json, event in json.raw { $0.writeImmutableBuffer(event.json) } } }
        let hash = StableHash.of(events.map(\.id).joined())
        return WebhookEvent(id: "batch_\(String(hash, radix: 36))", type: "batch", time: last.time, data: data.bytes)
    }

    private func record(_ outcome: FeedOutcome, of hook: HookConfig, events: Int) {
        switch outcome {
        case .delivered: return webhookActivity.hooks[hook.name, default: .init()].events += UInt64(events)
        case .failed(let reason, _): warnRarely("webhook \(hook.name) failed and will be retried", reason)
        case .tooLarge: warnRarely("webhook \(hook.name) refused a request as too large", "sending smaller batches")
        case .gone:
            warnRarely(
                "webhook \(hook.name) answered 410 and is paused", "POST /admin/hooks/\(hook.name)/resume continues it")
        }
        webhookActivity.hooks[hook.name, default: .init()].failures += 1
    }

    /// Once a minute for each subject.
    func warnRarely(_ subject: String, _ detail: String) {
        let now = context.clock.now()
        guard now >= webhookActivity.quietUntil[subject] ?? 0 else { return }
        webhookActivity.quietUntil[subject] = now + 60_000_000_000
        context.logger.warning("\(subject): \(detail)")
    }

    func webhookFamilies() -> [MetricsView.Family] {
        let statuses = sortedPartitions.flatMap { $0.onCore { $0.feedStatuses } }
        func perHook(
            _ name: String, _ kind: MetricsView.Kind, _ help: String,
            _ value: (WebhookActivity.Counts, [FeedStatus]) -> UInt64
        ) -> MetricsView.Family {
            let samples = hooks.map { hook in
                let own = statuses.filter { $0.name == hook.name }
                let number = value(webhookActivity.hooks[hook.name] ?? .init(), own)
                return MetricsView.Sample(labels: [("hook", hook.name)], value: Double(number))
            }
            return MetricsView.Family(name: name, help: help, kind: kind, samples: samples)
        }
        let verdicts = (configuration.beforeSend == nil ? [] : ["accept", "reject", "replace", "failure"]).map {
            MetricsView.Sample(labels: [("outcome", $0)], value: Double(webhookActivity.verdicts[$0] ?? 0))
        }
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
                name: "roost_before_send_total", help: "Calls of before_send.", kind: .counter, samples: verdicts),
        ]
        return families.filter { !$0.samples.isEmpty }
    }
}

extension FeedOutcome {
    init(_ result: WebhookResult) {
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
