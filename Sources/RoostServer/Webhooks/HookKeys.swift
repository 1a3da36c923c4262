internal import Foundation
internal import RoostModel
internal import RoostNode

/// Reads `hooks` and `before_send`.
enum HookKeys {
    private static let maxHooks = 16

    static func read(_ root: inout ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        if let value = root.take("hooks") {
            guard case .array(let values) = value, values.count <= maxHooks else {
                throw root.failure("hooks", "must be an array of at most \(maxHooks) hooks")
            }
            for (index, value) in values.enumerated() {
                var section = try ConfigSection(value, path: "hooks[\(index)]")
                config.hooks.append(try hook(&section, after: config.hooks))
                try section.finish()
            }
        }
        if let value = root.take("before_send") {
            var section = try ConfigSection(value, path: "before_send")
            config.beforeSend = try beforeSend(&section)
            try section.finish()
        }
    }

    private static func hook(_ section: inout ConfigSection, after others: [HookConfig]) throws(ConfigError)
        -> HookConfig
    {
        let endpoint = try endpoint(&section)
        // Not from the place in the list: taking out one hook must not give its cursor to the next.
        let hash = StableHash.of("\(endpoint.url) \(others.count { $0.endpoint.url == endpoint.url })")
        let name = try section.optionalString("name") ?? "hook-" + String(hash >> 32, radix: 16)
        guard ConfigFile.isName(name) else { throw section.failure("name", ConfigFile.nameRule) }
        guard !others.contains(where: { $0.name == name }) else {
            throw section.failure("name", "another hook is called \"\(name)\" too")
        }
        var hook = HookConfig(name: name, endpoint: endpoint)
        if let value = section.take("events") {
            let rule =
                "must be \"*\", a group such as \"message.*\", or one of " + EventFilter.types.joined(separator: ", ")
            let patterns = try SecurityKeys.strings(
                value, path: section.keyPath("events"), rule: rule, EventFilter.isPattern)
            guard !patterns.isEmpty else { throw section.failure("events", "is empty; leave it out to get all events") }
            hook.events = EventFilter(patterns)
        }
        hook.batch = try section.optionalInteger("batch", in: 1...100) ?? hook.batch
        hook.timeoutMilliseconds =
            try section.optionalInteger("timeout_ms", in: 10...60_000) ?? hook.timeoutMilliseconds
        hook.holdSeconds = try section.optionalInteger("hold_seconds", in: 0...31_622_400) ?? hook.holdSeconds
        return hook
    }

    private static func beforeSend(_ section: inout ConfigSection) throws(ConfigError) -> BeforeSendConfig {
        var hook = BeforeSendConfig(endpoint: try endpoint(&section))
        hook.timeoutMilliseconds =
            try section.optionalInteger("timeout_ms", in: 10...10_000) ?? hook.timeoutMilliseconds
        switch try section.optionalString("on_failure") {
        case nil, "accept": hook.acceptsOnFailure = true
        case "reject": hook.acceptsOnFailure = false
        default: throw section.failure("on_failure", "must be \"accept\" or \"reject\"")
        }
        return hook
    }

    private static func endpoint(_ section: inout ConfigSection) throws(ConfigError) -> WebhookEndpoint {
        let url = try section.string("url")
        // Where it leads is checked with each call, since that can change.
        do { try OutboundClient.check(url, allowPrivate: true) } catch {
            throw section.failure("url", error.description)
        }
        let value = try section.require("secret")
        let values = if case .array(let values) = value { values } else { [value] }
        let secrets = values.compactMap(secret)
        guard secrets.count == values.count, !secrets.isEmpty else {
            throw section.failure(
                "secret",
                "must be whsec_ and 16 or more bytes in base64; make one with: echo whsec_$(openssl rand -base64 32)")
        }
        let allowPrivate = try section.optionalBool("allow_private") ?? false
        return WebhookEndpoint(url: url, secrets: secrets, allowPrivate: allowPrivate)
    }

    private static func secret(_ value: ConfigValue) -> [UInt8]? {
        guard case .string(let text) = value, text.hasPrefix("whsec_"),
            let bytes = Data(base64Encoded: String(text.dropFirst(6))), bytes.count >= 16
        else { return nil }
        return Array(bytes)
    }
}
