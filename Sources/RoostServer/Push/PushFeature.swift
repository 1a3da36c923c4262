internal import RoostHTTP
internal import RoostNode

extension ServerFeature {
    static let push = ServerFeature(
        parts: [PushRoutes.self, PushDispatcher.self], readKeys: PushKeys.read,
        vouchesForHost: WebPushEndpoint.isBrowserMakers)
}

/// The section `push`.
enum PushKeys {
    static func read(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        config.features.push = try root.confidential("push", push) ?? config.features.push
        config.warnings += warnings(about: config.features.push)
    }

    private static func push(_ value: ConfigValue) throws(ConfigError) -> PushConfig {
        let section = try value.section()
        var push = PushConfig()
        push.allowsPrivate = try section.take("allow_private")?.bool() ?? push.allowsPrivate
        let contact = try section.take("contact")?.string("must start with mailto: or https://") {
            $0.hasPrefix("mailto:") || $0.hasPrefix("https://")
        }
        push.contact = contact ?? push.contact
        try section.finish()
        return push
    }

    /// Apple answers 403 to such contacts. The other services take them, so they are not errors.
    static func warnings(about push: PushConfig) -> [String] {
        let mailbox = push.contact.prefix { $0 != "?" }.dropFirst("mailto:".count).split(separator: "@")
        let mailHost = mailbox.count == 2 ? mailbox[1].lowercased() : nil
        let host = push.contact.hasPrefix("mailto:") ? mailHost : HTTPURL(push.contact)?.origin.host
        let labels = (host ?? "").split(separator: ".")
        let isPublic = labels.count > 1 && !["localhost", "local", "invalid", "internal", "test"].contains(labels.last)
        if isPublic, !push.contact.contains(where: { $0.isWhitespace || $0 == "<" }) { return [] }
        return [
            "push.contact: Apple may refuse every push to Safari and iPhones with this contact; "
                + "use an address at your public domain, such as mailto:ops@shop.example"
        ]
    }
}
