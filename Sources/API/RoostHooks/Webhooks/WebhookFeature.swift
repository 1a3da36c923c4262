internal import Foundation
internal import NIOHTTP1
package import RoostAPI
internal import RoostConfig
internal import RoostModel
internal import RoostNode

extension ServerFeature {
    package static let webhooks = ServerFeature(
        parts: [HookRequests.self, HookRoutes.self, EventRoutes.self], readKeys: HookKeys.read)
}

/// Gives the node the sender with which it posts webhooks to the applications' endpoints.
private struct HookRequests: FeaturePart {
    let services: Services

    func start(at node: Node) async {
        let maxContent = services.node.configuration.limits.maxContent
        let sender = SignedWebhookSender(outbound: services.outbound, core: services.core, maxContent: maxContent)
        await node.postWebhooks(by: sender)
    }
}

/// Reads the keys `hooks` and `before_send` of the cluster's configuration.
private enum HookKeys {
    private static let maxHooks = 16

    static func read(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        config.features.hooks = try root.confidential("hooks", hooks) ?? []
        config.features.beforeSend = try root.confidential("before_send", beforeSend)
    }

    private static func hooks(_ value: ConfigValue) throws(ConfigError) -> [HookConfig] {
        guard let values = value.elements, values.count <= maxHooks else {
            throw value.failure("must be an array of at most \(maxHooks) hooks")
        }
        var hooks: [HookConfig] = []
        for value in values { hooks.append(try hook(value.section(), after: hooks)) }
        return hooks
    }

    private static func hook(_ section: ConfigSection, after others: [HookConfig]) throws(ConfigError) -> HookConfig {
        let endpoint = try endpoint(section)
        // The default name comes from the URL, and not from the position in the list. A hook's progress is stored under
        // its name, and removing one hook must not give that progress to the next.
        let hash = StableHash.of("\(endpoint.url) \(others.count { $0.endpoint.url == endpoint.url })")
        let name = try section.take("name")?.name() ?? "hook-" + String(hash >> 32, radix: 16)
        guard !others.contains(where: { $0.name == name }) else {
            throw section.failure("name", "another hook is called \"\(name)\" too")
        }
        var hook = HookConfig(name: name, endpoint: endpoint)
        let rule = "must be \"*\", a group such as \"message.*\", or one of "
        if let value = section.take("events") {
            let patterns = try value.strings(rule + EventFilter.types.joined(separator: ", "), EventFilter.isPattern)
            guard !patterns.isEmpty else { throw value.failure("is empty; leave it out to get all events") }
            hook.events = EventFilter(patterns)
        }
        hook.batch = try section.take("batch")?.integer(in: 1...100) ?? hook.batch
        hook.timeoutMilliseconds = try section.take("timeout_ms")?.integer(in: 10...60_000) ?? hook.timeoutMilliseconds
        hook.holdSeconds = try section.take("hold_seconds")?.integer(in: 0...31_622_400) ?? hook.holdSeconds
        try section.finish()
        return hook
    }

    private static func beforeSend(_ value: ConfigValue) throws(ConfigError) -> BeforeSendConfig {
        let section = try value.section()
        var hook = BeforeSendConfig(endpoint: try endpoint(section))
        hook.timeoutMilliseconds = try section.take("timeout_ms")?.integer(in: 10...10_000) ?? hook.timeoutMilliseconds
        hook.acceptsOnFailure = try section.take("on_failure")?.equals("accept", or: "reject") ?? false
        try section.finish()
        return hook
    }

    private static func endpoint(_ section: ConfigSection) throws(ConfigError) -> WebhookEndpoint {
        let url = try section.require("url").url()
        let texts = try section.require("secret").texts(isSecret: true) ?? []
        let secrets = texts.compactMap(secret)
        guard secrets.count == texts.count, !secrets.isEmpty else {
            throw section.failure(
                "secret",
                "must be whsec_ and 16 or more bytes in base64; make one with: echo whsec_$(openssl rand -base64 32)")
        }
        let allowPrivate = try section.take("allow_private")?.bool() ?? false
        return WebhookEndpoint(url: url, secrets: secrets, allowPrivate: allowPrivate)
    }

    private static func secret(_ text: String) -> [UInt8]? {
        guard text.hasPrefix("whsec_"), let bytes = Data(base64Encoded: String(text.dropFirst(6))), bytes.count >= 16
        else { return nil }
        return Array(bytes)
    }
}
