internal import Foundation
internal import RoostNode

/// Works out how `roost setup` must configure Debian's coturn, which relays the calls of devices that cannot reach each
/// other directly. Each machine has a relay and a secret of its own. Setup owns the lines between its two marker
/// comments in coturn's file, and keeps what the operator adds below them.
struct RelaySettings {
    /// The value of `calls.turn.secret` by which a later run recognises a relay that setup has configured.
    static let secretReference: String = "${file:\(SetupPaths.relaySecret)}"
    private static let begin: String = "# BEGIN roost setup"
    private static let end: String = "# END roost setup\n"
    private static let port: Int = 3478

    /// The URLs of this machine's relay for `cluster.json`, or nil if setup does not configure a relay.
    private(set) var urls: (stun: [String], turn: [String])?
    private(set) var steps: [SetupPlan.Step] = []
    /// The lines that tell the operator whether calls work, and what is left to do.
    private(set) var advice: [String] = []

    init(domain: String, _ facts: MachineFacts, calls: VoiceCallConfig) {
        let secretInFile = JSONEditor(facts.clusterText).value(at: ["calls", "turn", "secret"])
        let isOwn = secretInFile == Console.json(Self.secretReference)
        // An operator who has named other servers for calls keeps them.
        guard isOwn || (calls.turn == nil && calls.stun.isEmpty) else { return }
        guard facts.relay.isInstalled, let template = facts.files[SetupPaths.relayTemplate] else {
            advise(off: "coturn is not installed", "Run apt install coturn, and at once this command again.")
            return
        }
        let former = facts.files[SetupPaths.relayConfig] ?? ""
        guard let additions = Self.additions(in: former, template: template) else {
            advise(
                off: "\(SetupPaths.relayConfig) has settings of your own",
                "See \"Run a relay\" in docs/guide/calls.md, or empty that file and run this again.")
            return
        }
        let secret = calls.turn?.secret ?? facts.newSecret
        let text = Self.ownLines(domain: domain, secret: secret, template: template, facts) + additions
        plan(text, secret: isOwn ? nil : secret, facts)
        let address = "\(domain):\(Self.port)"
        urls = (["stun:\(address)"], ["udp", "tcp"].map { "turn:\(address)?transport=\($0)" })
        advice = [
            "Calls use this machine's relay. Open port \(Self.port) for UDP and TCP, and 49152 to 65535 for UDP."
        ]
    }

    private mutating func advise(off reason: String, _ remedy: String) {
        advice = ["Calls work only within one network, because \(reason).", remedy]
    }

    /// - Parameter secret: the secret, if the node does not have it yet.
    private mutating func plan(_ text: String, secret: String?, _ facts: MachineFacts) {
        let hasChanged = text != facts.files[SetupPaths.relayConfig]
        if hasChanged {
            steps.append(.write(FileChange(path: SetupPaths.relayConfig, text: text, access: .group("turnserver"))))
        }
        // After an interrupted run, coturn may still have its package's settings, with which it relays for anybody.
        let isStale = (facts.relayConfigChangedAt ?? .distantPast) > (facts.relay.changedAt ?? .distantFuture)
        if hasChanged || isStale || !facts.relay.isActive { steps.append(.systemctl("restart", unit: "coturn")) }
        if !facts.relay.isEnabled { steps.append(.systemctl("enable", unit: "coturn")) }
        if let secret {
            steps.append(.write(FileChange(path: SetupPaths.relaySecret, text: secret + "\n", access: .group("roost"))))
        }
    }

    /// Returns what the operator has added to setup's lines, or nil if the operator has configured coturn without
    /// setup. All settings in the file of Debian's package are also in the template.
    private static func additions(in text: String, template: String) -> String? {
        guard let own = text.firstRange(of: begin), let last = text[own.upperBound...].firstRange(of: end) else {
            return Set(settings(in: text)).isSubset(of: settings(in: template)) ? "" : nil
        }
        return String(text[..<own.lowerBound] + text[last.upperBound...])
    }

    private static func ownLines(domain: String, secret: String, template: String, _ facts: MachineFacts) -> String {
        var lines = [begin, "realm=\(domain)", "static-auth-secret=\(secret)"]
        var own = facts.addresses
        if let outside = facts.publicIPv4, !outside.isLoopback, own.insert(outside).inserted {
            lines.append("external-ip=\(outside.text)")
        }
        // Without these lines, users could send UDP to this machine's other services, from inside its firewall.
        lines += own.filter { !$0.isLoopback && !$0.text.hasPrefix("fe80:") }.map { "denied-peer-ip=\($0.text)" }
            .sorted()
        lines += settings(in: template).filter { !$0.hasPrefix("realm=") }
        return (lines + [end]).joined(separator: "\n")
    }

    private static func settings(in text: String) -> [String] {
        text.split(whereSeparator: \.isNewline).map { $0.trimmingCharacters(in: .whitespaces) }
            .filter { !$0.isEmpty && !$0.hasPrefix("#") }
    }
}
