import NIOCore
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostConfig
@testable import RoostServerTesting
@testable import RoostVoiceCalls

/// The section `calls`, and what clients are told of it.
@Suite(.timeLimit(.minutes(5))) struct IceTests {
    private func parse(_ section: String) throws -> VoiceCallConfig {
        let node: String = #"{"id":"a","host":"h","client_port":1,"peer_port":2,"admin_port":3,"data_dir":"d"}"#
        let text: String = #"{"cluster":"c","replication":1,"nodes":[\#(node)],"calls":{\#(section)}}"#
        return try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/").features.calls
    }

    private func answer(with calls: VoiceCallConfig, _ check: (String, UserID, Int64) -> Void) async throws {
        try await TestServer.run(node: FakeNode { $0.features.calls = calls }) { server in
            let (token, connection) = (try await server.user("ada").token, try await server.connect())
            #expect(try await connection.call("GET", "/api/calls/ice").status == 401)
            let text: String = try await connection.call("GET", "/api/calls/ice", token: token).text
            check(text, UserID(foldedUsername: "ada"), server.node.wall() / 1_000_000)
        }
    }

    @Test func noServerIsADefault() async throws {
        try await answer(with: VoiceCallConfig()) { text, _, _ in
            #expect(text == #"{"ice_servers":[],"ice_transport_policy":"all","expires_at":null}"#)
        }
    }

    @Test func clientsGetCredentialsButNotTheSecret() async throws {
        let calls: VoiceCallConfig = try parse(
            #""stun":["stun:[::1]"],"turn":{"urls":["turns:a.example"],"secret":"hush","ttl_seconds":60},"relay_only":true"#
        )
        try await answer(with: calls) { text, user, now in
            let login: RelayCredentials = RelayCredentials(for: "\(user)", until: now + 60, secret: "hush")
            let relay: String =
                #"{"urls":["turns:a.example"],"username":"\#(now + 60):\#(user)","credential":"\#(login.password)"}"#
            #expect(
                text
                    == #"{"ice_servers":[{"urls":["stun:[::1]"]},\#(relay)],"ice_transport_policy":"relay","expires_at":\#(now + 60)}"#
            )
        }
    }

    @Test(arguments: [
        (#""stun":["turn:a"]"#, "calls.stun[0]"), (#""stun":["stun://a"]"#, "calls.stun[0]"),
        (#""stun":["stun:a?transport=tcp"]"#, "calls.stun[0]"), (#""relay_only":true"#, "calls.relay_only"),
        (#""turn":{"urls":["turn:a:70000"],"secret":"s"}"#, "calls.turn.urls[0]"),
        (#""turn":{"urls":[],"secret":"s"}"#, "calls.turn.urls"), (#""turn":{"urls":["turn:a"]}"#, "calls.turn.secret"),
    ])
    func aMistakeIsNamed(_ section: String, _ path: String) {
        let error: ConfigError? = #expect(throws: ConfigError.self) { try parse(section) }
        #expect(error?.path == path)
    }

    @Test func aPublicRelayMustNotHandOutAPrivateAddress() {
        #expect(IceCheck.remedy(forRelayAt: "10.0.0.7", of: "203.0.113.7")?.contains("external-ip") == true)
        #expect(IceCheck.remedy(forRelayAt: "203.0.113.7", of: "203.0.113.7") == nil)
        #expect(IceCheck.remedy(forRelayAt: "10.0.0.7", of: "10.0.0.7") == nil)
    }
}
