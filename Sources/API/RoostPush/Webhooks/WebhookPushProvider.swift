internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol

/// Sends pushes as webhooks to the application's own server, which forwards them to the devices.
struct WebhookPushProvider: PushProvider {
    private static let noHook = "no hook takes push.message: add \"push.*\" to the events of one in cluster.json"

    private let node: any NodeService
    private let webhooks: SignedWebhookSender

    init(_ services: Services) {
        node = services.node
        // The limit for responses is large, because a response may list every device token of its request.
        webhooks = SignedWebhookSender(outbound: services.outbound, core: services.core, maxContent: 1 << 20)
    }

    static func subscription(_ body: JSONBody, clears: Bool?, at _: any NodeService) throws -> PushSubscription {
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
            for webhook in PushWebhook.calls(for: pushes) {
                group.addTask { for (push, report) in await post(webhook, payloads) { done(push, report) } }
            }
        }
    }

    private func post(_ webhook: PushWebhook, _ payloads: PushPayloads) async -> [(Push, Push.Report)] {
        guard let hook = node.configuration.features.hooks.first(where: { $0.wants(webhook.subject.type) }) else {
            return webhook.users.joined().map { ($0, Push.Report(.dropped, $0.message == nil ? "" : Self.noHook)) }
        }
        let now = node.wall()
        switch await webhooks.send(webhook.request(to: hook, payloads, now: now), at: Int(now / 1_000_000)) {
        case .success(let response):
            let reason = "hook \(hook.name) " + (response.isSuccess ? "rejected it" : "answered \(response.status)")
            return webhook.outcomes(response).map { ($0, Push.Report($1, $1 == .sent ? "" : reason)) }
        case .failure(let failure):
            return webhook.outcomes(nil).map { ($0, Push.Report($1, "hook \(hook.name): \(failure.reason)")) }
        }
    }
}
