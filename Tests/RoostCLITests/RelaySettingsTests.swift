import Foundation
import RoostConfig
import RoostNode
import RoostOperations
import Testing

@testable import RoostCLI

@Suite struct RelaySettingsTests {
    private static let secret: String = String(repeating: "5e", count: 32)
    private let request: SetupRequest = SetupRequest(domain: "chat.example.com", admission: .team("Acme"))

    /// A machine with the address 192.0.2.2, on which Debian's coturn has just been installed.
    private func installed(calls: String? = nil) throws -> MachineFacts {
        var facts = MachineFacts(hasSystemd: true, hasPackage: true, hasCaddy: true, newSecret: Self.secret)
        facts.relay = UnitState(isInstalled: true, isEnabled: true, isActive: true)
        let template = URL(fileURLWithPath: #filePath + "/../../../deploy/coturn/turnserver.conf").standardized
        var cluster = JSONEditor(MachineFacts.packagedClusterText)
        if let calls { cluster.set(["calls"], to: calls) }
        facts.files = [
            SetupPaths.cluster: cluster.text, SetupPaths.relayConfig: "#listening-port=3478\nsyslog\nno-rfc5780\n",
            SetupPaths.relayTemplate: try String(contentsOf: template, encoding: .utf8),
        ]
        facts.addresses = Set(["127.0.0.1", "192.0.2.2", "2001:db8::2"].compactMap(IPAddress.init(_:)))
        facts.publicIPv4 = IPAddress("192.0.2.2")
        facts.resolved = [request.domain: facts.publicIPv4, "127.0.0.1": IPAddress("127.0.0.1")].compactMapValues(
            \.self)
        return try withConfig(facts)
    }

    private func withConfig(_ former: MachineFacts) throws -> MachineFacts {
        var facts = former
        let secret = facts.files[SetupPaths.relaySecret]?.trimmingCharacters(in: .newlines) ?? ""
        let text = facts.clusterText.replacing(RelaySettings.secretReference, with: secret)
        facts.config = try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: SetupPaths.directory)
        return facts
    }

    private func afterSetup(_ former: MachineFacts) throws -> MachineFacts {
        var facts = former
        for case .write(let change) in SetupPlan(request, former).steps { facts.files[change.path] = change.text }
        facts.newSecret = "another secret"
        return try withConfig(facts)
    }

    private func relay(on facts: MachineFacts) throws -> RelaySettings {
        RelaySettings(domain: request.domain, facts, calls: try #require(facts.config).features.calls)
    }

    private func settings(on facts: MachineFacts) -> [Substring] {
        facts.files[SetupPaths.relayConfig]?.split(separator: "\n") ?? []
    }

    @Test func theNodeAndTheRelayShareASecretThatNoDryRunShows() throws {
        let facts = try afterSetup(installed())
        let calls = try #require(facts.config).features.calls
        #expect(calls.stun == ["stun:chat.example.com:3478"])
        #expect(calls.turn?.urls == ["udp", "tcp"].map { "turn:chat.example.com:3478?transport=\($0)" })
        #expect(calls.turn?.secret == Self.secret)
        for line in ["use-auth-secret", "static-auth-secret=\(Self.secret)", "realm=chat.example.com"] {
            #expect(settings(on: facts).contains(line[...]))
        }
        #expect(!SetupPlan(request, try installed()).preview.joined().contains(Self.secret))
    }

    @Test(arguments: [("192.0.2.2", false), ("203.0.113.7", true), ("127.0.1.1", false)])
    func theRelayKnowsItsPublicAddressAndDoesNotLeadToItsMachine(address: String, isBehindNAT: Bool) throws {
        var facts = try installed()
        facts.publicIPv4 = IPAddress(address)
        let lines = settings(on: try afterSetup(facts))
        #expect(lines.filter { $0.hasPrefix("external-ip") } == (isBehindNAT ? ["external-ip=\(address)"[...]] : []))
        for own in ["192.0.2.2", "2001:db8::2", "10.0.0.0-10.255.255.255"] + (isBehindNAT ? [address] : []) {
            #expect(lines.contains("denied-peer-ip=\(own)"[...]))
        }
    }

    @Test func aSecondRunKeepsTheSecretAndWhatTheOperatorHasAdded() throws {
        var facts = try afterSetup(installed())
        facts.files[SetupPaths.relayConfig]?.append("allowed-peer-ip=192.0.2.2\n")
        #expect(try relay(on: facts).steps == [])
        #expect(try afterSetup(facts).files == facts.files)

        facts.publicIPv4 = IPAddress("203.0.113.7")
        let moved = settings(on: try afterSetup(facts))
        #expect(moved.contains("external-ip=203.0.113.7") && moved.contains("static-auth-secret=\(Self.secret)"[...]))
        #expect(moved.last == "allowed-peer-ip=192.0.2.2")
    }

    @Test func aRelayThatHasNotReadItsFileIsRestarted() throws {
        var facts = try afterSetup(installed())
        facts.relay.changedAt = Date(timeIntervalSince1970: 100)
        facts.relayConfigChangedAt = Date(timeIntervalSince1970: 101)
        #expect(try relay(on: facts).steps == [.systemctl("restart", unit: "coturn")])
    }

    @Test func withoutARelayToConfigureSetupSaysWhy() throws {
        var missing = try installed()
        missing.relay = UnitState()
        var taken = try installed()
        taken.files[SetupPaths.relayConfig] = "realm=video.example.com\r\nlt-cred-mech\r\n"
        for (facts, reason) in [(missing, "coturn is not installed"), (taken, "has settings of your own")] {
            #expect(try relay(on: facts).steps == [])
            #expect(try afterSetup(facts).config?.features.calls == VoiceCallConfig())
            #expect(SetupPlan(request, facts).advice.joined().contains(reason))
        }
    }

    @Test func theOperatorsOwnServersStay() throws {
        let facts = try installed(calls: #"{"stun": ["stun:turn.example.com:3478"]}"#)
        #expect(try relay(on: facts).steps == [])
        #expect(try afterSetup(facts).config?.features.calls == facts.config?.features.calls)
    }
}
