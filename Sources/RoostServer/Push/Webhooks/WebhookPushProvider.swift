internal import NIOCore
internal import RoostChat
internal import RoostNode
internal import RoostProtocol

/// Hands pushes to the application's server, which passes them on.
struct WebhookPushProvider: PushProvider {
    private static let noHook = "no hook takes push.message: add \"push.*\" to the events of one in cluster.json"

    private let node: any NodeService
    private let webhooks: SignedWebhookSender
    private let warn: @Sendable (String) -> Void

    init(_ services: Services, warn: @escaping @Sendable (String) -> Void) {
        (node, self.warn) = (services.node, warn)
        // An answer may list every token of its call.
        webhooks = SignedWebhookSender(outbound: services.outbound, core: services.core, maxContent: 1 << 20)
    }

    static func subscription(_ body: JSONBody, clears: Bool?, _: ClusterConfig) throws -> PushSubscription {
        let token: String = try body.required("token")
        guard (1...maxTokenBytes).contains(token.utf8.count) else {
            throw Problem.invalid("token must be a string of 1 to \(maxTokenBytes) bytes")
        }
        return PushSubscription(.webhook, token: token, clears: clears ?? true)
    }

    static func lack(in configuration: ClusterConfig) -> String? {
        configuration.features.hooks.contains { $0.wants("push.message") } ? nil : noHook
    }

    func send(_ pushes: [Push], _ payloads: PushPayloads, key: ByteBuffer, _ done: @escaping PushDispatcher.Done) async
    {
        await withDiscardingTaskGroup { group in
            for call in PushWebhook.calls(for: pushes) {
                group.addTask { for (push, outcome) in await post(call, payloads) { done(push, outcome) } }
            }
        }
    }

    private func post(_ call: PushWebhook, _ payloads: PushPayloads) async -> [(Push, Push.Outcome)] {
        guard let hook = node.configuration.features.hooks.first(where: { $0.wants(call.subject.type) }) else {
            if call.subject.message != nil { warn(Self.noHook) }
            return call.users.joined().map { ($0, .dropped) }
        }
        let now = node.wall()
        switch await webhooks.send(call.request(to: hook, payloads, now: now), at: Int(now / 1_000_000)) {
        case .success(let response):
            if !response.isSuccess { warn("hook \(hook.name) answered \(response.status)") }
            return call.outcomes(response)
        case .failure(let failure):
            warn("hook \(hook.name): \(failure.reason)")
            return call.outcomes(nil)
        }
    }
}
