internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostNode
internal import RoostProtocol

/// A service through which pushes reach devices. Each provider has a folder in this module, and is listed in
/// `PushSubscription.Provider.sender`.
protocol PushProvider: Sendable {
    /// Creates a subscription from the body of `PUT /api/devices/{id}/push`.
    static func subscription(_ body: JSONBody, clears: Bool?, at node: any NodeService) throws -> PushSubscription
    /// Describes what the operator must configure before the provider can send. Returns nil if nothing is missing.
    static func lack(in configuration: ClusterConfig) -> String?

    /// - Throws: an error in the provider's setup, which keeps the node from starting.
    init(_ services: Services) throws
    /// Sends the pushes, and calls `done` once for each of them.
    func send(_ pushes: [Push], _ payloads: PushPayloads, key: ByteBuffer, _ done: @escaping PushDispatcher.Done) async
}

extension PushProvider {
    static var maxTokenBytes: Int { 2_048 }
    static func lack(in configuration: ClusterConfig) -> String? { nil }
}

extension PushSubscription.Provider {
    var sender: any PushProvider.Type {
        switch self {
        case .webpush: WebPushProvider.self
        case .webhook: WebhookPushProvider.self
        case .apns: APNsProvider.self
        case .fcm: FCMProvider.self
        }
    }
}

extension [Push] {
    /// Sends all pushes concurrently, each in its own task, and calls `done` with each report.
    func send(
        on executor: (any TaskExecutor)? = nil, _ done: @escaping PushDispatcher.Done,
        by send: @escaping @Sendable (Push) async -> Push.Report
    ) async {
        await withDiscardingTaskGroup { group in
            for push in self { group.addTask(executorPreference: executor) { done(push, await send(push)) } }
        }
    }
}

extension Push.Report {
    /// The delay after a 429 response that has no `Retry-After`. It is also the shortest delay that Firebase Cloud
    /// Messaging allows after a 429.
    static let throttledSeconds = 60

    /// Raises the retry delay of a failed push to at least 10 seconds, as Google asks.
    func pacedForGoogle() -> Self {
        guard case .failed(let seconds) = outcome else { return self }
        var report = self
        report.outcome = .failed(retryAfterSeconds: max(10, seconds ?? 0))
        return report
    }

    /// Returns the report for a push that got no response from its service.
    static func failure(of service: String, _ reason: String, advice: String) -> Self {
        Self(.failed(retryAfterSeconds: nil), reason, service: service).suspecting(advice)
    }

    /// Returns the report with advice that raises an alert for the operator, because the setup is certainly wrong.
    func blaming(_ advice: String) -> Self { suspecting(advice, isCertain: true) }

    /// Returns the report with advice for the operator. Unless `isCertain` is true, the advice raises an alert only if
    /// the service has accepted no push yet, or keeps refusing the pushes of several users.
    func suspecting(_ advice: String, isCertain: Bool = false) -> Self {
        var report = self
        report.suspicion = (advice, isCertain)
        return report
    }
}
