internal import RoostHTTPServer
internal import RoostNode

/// The settings under `security` that are not numbers.
enum SecurityKeys {
    private static let tokenRule = "must be 16 or more printable ASCII characters without spaces"

    static func read(_ section: ConfigSection, into security: inout ClusterConfig.Security) throws(ConfigError) {
        security.adminHost = try section.take("admin_host")?.host() ?? security.adminHost
        security.adminHosts = try section.take("admin_hosts")?.strings(ConfigFile.hostRule, HostName.isHost) ?? []
        if let value = section.take("allowed_origins") {
            let rule = "must be \"*\", or an origin such as https://chat.example"
            security.allowedOrigins = try value.strings(rule, CrossOrigin.isOrigin)
        }
        if let value = section.take("trusted_proxies") {
            let rule = "must be an IP address, or a network such as 10.0.0.0/8"
            security.trustedProxies = try value.strings(rule) { TrustedProxies([$0]) != nil }
        }
        security.adminToken = try section.confidential("admin_token") { value throws(ConfigError) in
            try value.string(tokenRule, isSecret: true, isToken)
        }
        security.adminTokens = try section.confidential("admin_tokens", adminTokens) ?? []
        security.peerTLS = try section.take("peer_tls")?.equals("on", or: "off") ?? security.peerTLS
        security.readsWithoutLeader =
            try section.take("reads_without_leader")?.equals("on", or: "off") ?? security.readsWithoutLeader
        security.clusterSecretFile = try section.take("cluster_secret_file")?.absolutePath()
        security.certificates = try section.take("certificates")?.absolutePath()
        (security.clientCertificate, security.clientKey) = try pair("client", section)
        (security.adminCertificate, security.adminKey) = try pair("admin", section)
    }

    private static func isToken(_ text: String) -> Bool {
        text.utf8.count >= 16 && text.utf8.allSatisfy { (0x21...0x7e).contains($0) }
    }

    private static func adminTokens(_ value: ConfigValue) throws(ConfigError) -> [ClusterConfig.AdminToken] {
        let section = try value.section()
        return try section.keys.map { name throws(ConfigError) in
            guard ConfigFile.isName(name) else { throw section.failure(name, ConfigFile.nameRule) }
            guard let token = try section.take(name)?.text(isSecret: true), isToken(token) else {
                throw section.failure(name, tokenRule)
            }
            return ClusterConfig.AdminToken(name: name, token: token)
        }.sorted { $0.name < $1.name }
    }

    /// A certificate and its key: both or none.
    private static func pair(_ name: String, _ section: ConfigSection) throws(ConfigError) -> (String?, String?) {
        let certificate = try section.take("\(name)_certificate")?.absolutePath()
        let key = try section.take("\(name)_key")?.absolutePath()
        guard (certificate == nil) == (key == nil) else {
            let missing = certificate == nil ? "certificate" : "key"
            throw section.failure(
                "\(name)_\(missing)", "is missing: a certificate needs its key, and a key its certificate")
        }
        return (certificate, key)
    }
}
