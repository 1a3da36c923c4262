package import RoostAPI
internal import RoostConfig
internal import RoostModel
internal import RoostNode

extension ServerFeature {
    package static let voiceCalls: ServerFeature = ServerFeature(parts: [IceRoutes.self], readKeys: VoiceCallKeys.read)
}

/// Reads the section `calls` of the cluster's configuration, which holds the settings for voice calls.
private enum VoiceCallKeys {
    private static var knobs: [ConfigKnob<VoiceCallConfig.Relay>] { [.init("ttl_seconds", \.ttlSeconds, 60...604_800)] }

    static func read(_ root: ConfigSection, into config: inout ClusterConfig) throws(ConfigError) {
        config.features.calls = try root.confidential("calls", calls) ?? config.features.calls
    }

    private static func calls(_ value: ConfigValue) throws(ConfigError) -> VoiceCallConfig {
        let section = try value.section()
        var calls = VoiceCallConfig()
        let rule = "must be a URL such as stun:turn.example.com:3478"
        calls.stun = try section.take("stun")?.strings(rule) { IceAddress($0)?.isRelay == false } ?? []
        calls.turn = try section.take("turn").map(relay)
        calls.isRelayOnly = try section.take("relay_only")?.bool() ?? false
        calls.groupURL = try section.take("group_url")?.string("must be a URL such as https://meet.example.com/{room}")
        {
            $0.contains("{room}") && WebLink($0.replacing("{room}", with: "room")) != nil
        }
        try section.finish()
        guard !calls.isRelayOnly || calls.turn != nil else {
            throw section.failure("relay_only", "needs calls.turn, or no call could connect")
        }
        return calls
    }

    private static func relay(_ value: ConfigValue) throws(ConfigError) -> VoiceCallConfig.Relay {
        let section = try value.section()
        var relay = VoiceCallConfig.Relay()
        let rule = "must be a URL such as turn:turn.example.com:3478?transport=udp"
        relay.urls = try section.require("urls").strings(rule) { IceAddress($0)?.isRelay == true }
        guard !relay.urls.isEmpty else { throw section.failure("urls", "must have at least one URL") }
        relay.secret = try section.require("secret").string(
            "must be the static-auth-secret of the TURN server, and not empty", isSecret: true
        ) { !$0.isEmpty }
        try section.finish(reading: knobs, into: &relay)
        return relay
    }
}
