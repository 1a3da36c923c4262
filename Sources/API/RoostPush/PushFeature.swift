package import RoostAPI
internal import RoostConfig
internal import RoostHTTPClient
internal import RoostNode

extension ServerFeature {
    package static let push = ServerFeature(
        parts: [PushRoutes.self, AdminPushRoutes.self, PushDispatcher.self], readKeys: PushKeys.read,
        vouchesForHost: WebPushEndpoint.isBrowserMakers)
}

/// The section `push`.
enum PushKeys {
    static func read(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        let nodes: [ClusterConfig.Node] = config.nodes
        let read: PushConfig? = try root.confidential("push") { value throws(ConfigError) in try push(value, nodes) }
        config.features.push = read ?? config.features.push
        config.warnings += warnings(about: config.features.push)
    }

    private static func push(_ value: ConfigValue, _ nodes: [ClusterConfig.Node]) throws(ConfigError) -> PushConfig {
        let section = try value.section()
        var push = PushConfig()
        push.allowsPrivate = try section.take("allow_private")?.bool() ?? push.allowsPrivate
        let contact = try section.take("contact")?.string("must start with mailto: or https://") {
            $0.hasPrefix("mailto:") || $0.hasPrefix("https://")
        }
        push.contact = contact ?? push.contact
        push.allowedHosts = try AllowedHosts(in: section, of: nodes)
        let content = try section.take("content")?.string(#"must be "text", "names" or "ids""#) {
            PushConfig.Content(rawValue: $0) != nil
        }
        push.content = content.flatMap(PushConfig.Content.init) ?? push.content
        push.apns = try section.take("apns").map(apns)
        push.fcm = try section.take("fcm").map(fcm)
        try section.finish()
        return push
    }

    private static func apns(_ value: ConfigValue) throws(ConfigError) -> PushConfig.APNs {
        let section = try value.section()
        let topic = try section.require("topic").string("must be the app's bundle id, such as com.example.shop") {
            $0.wholeMatch(of: /[A-Za-z0-9._-]{1,255}/) != nil
        }
        let apns = try PushConfig.APNs(
            keyFile: section.require("key_file").absolutePath(), keyID: section.require("key_id").name(),
            teamID: section.require("team_id").name(), topic: topic, url: url(in: section))
        try section.finish()
        return apns
    }

    private static func fcm(_ value: ConfigValue) throws(ConfigError) -> PushConfig.FCM {
        let section = try value.section()
        let fcm = try PushConfig.FCM(
            accountFile: section.require("service_account_file").absolutePath(), url: url(in: section))
        try section.finish()
        return fcm
    }

    /// Without a last slash, since a path is appended.
    private static func url(in section: ConfigSection) throws(ConfigError) -> String? {
        guard let url = try section.take("url")?.url() else { return nil }
        guard !url.contains(where: { "?#@".contains($0) }) else {
            throw section.failure("url", "must not have a query or a password")
        }
        return url.hasSuffix("/") ? String(url.dropLast()) : url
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
