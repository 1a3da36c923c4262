internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import RoostAPI
internal import RoostHTTPServer
package import RoostNode
internal import RoostSystem

/// The result of testing one of the STUN and TURN servers for voice calls, which the configuration's section `calls`
/// names. A STUN server must report this machine's address. A TURN server must allocate a relay for credentials like
/// those that clients get. The test cannot tell whether clients can reach the server, or the relay's ports.
package struct IceCheck: Sendable, Equatable {
    package let finding: String
    /// What the operator should do, or nil if the server works.
    package let remedy: String?

    /// Checks all servers at once. The results are in the order of their URLs.
    package static func run(_ calls: VoiceCallConfig) async -> [IceCheck] {
        let urls: [String] = calls.stun + (calls.turn?.urls ?? [])
        return (try? await concurrently(urls) { await run($0, secret: calls.turn?.secret ?? "") }) ?? []
    }

    private static func run(_ url: String, secret: String) async -> IceCheck {
        guard let address = IceAddress(url) else { return IceCheck(finding: url, remedy: "Correct this URL.") }
        do {
            let connection = try await STUNConnection(to: address)
            defer { connection.close() }
            let (finding, remedy): (String, String?) =
                address.isRelay ? try await allocate(at: connection, secret: secret) : try await bind(at: connection)
            return IceCheck(finding: "\(url): \(finding)", remedy: remedy)
        } catch {
            let port = "\(address.usesTCP ? "TCP" : "UDP") port \(address.port)"
            let certificate = address.usesTLS ? ", that its certificate is valid" : ""
            return IceCheck(
                finding: "\(url): \(reason(of: error))",
                remedy: "Check that the server runs at \(address.host)\(certificate), and that its \(port) is open.")
        }
    }

    private static func reason(of error: any Error) -> String {
        switch error {
        case let error as IOError: String(cString: strerror(error.errnoCode)).lowercased()
        case is SocketAddressError: "its name cannot be resolved"
        case is STUNConnection.NoResponse: "\(error)"
        case is NIOConnectionError, is ChannelError: "it cannot be reached"
        default: "\(error)"
        }
    }

    private static func bind(at connection: STUNConnection) async throws -> (String, String?) {
        guard let address = try await connection.ask(STUNMessage(.binding)).address(.mappedAddress) else {
            return ("it tells no address", "Let it answer STUN without a login: remove secure-stun and no-stun.")
        }
        return ("it sees this machine as \(address)", nil)
    }

    private static func allocate(at connection: STUNConnection, secret: String) async throws -> (String, String?) {
        let udp: [UInt8] = [17, 0, 0, 0]
        let request = STUNMessage(.allocate, [(.requestedTransport, udp)])
        let release = STUNMessage(.refresh, [(.lifetime, [0, 0, 0, 0])])
        let challenge = try await connection.ask(request)
        if challenge[.relayedAddress] != nil {
            _ = try? await connection.ask(release)
            return ("it relays for anybody, without a login", "Set use-auth-secret and static-auth-secret in coturn.")
        }
        let login = RelayCredentials(
            for: "doctor", until: Int64(Date().timeIntervalSince1970) + 60, secret: secret)
        let response = try await connection.ask(request.signed(by: login, answering: challenge))
        if let address = response.address(.relayedAddress) {
            _ = try? await connection.ask(release.signed(by: login, answering: challenge))
            return ("it allocates a relay at \(address)", remedy(forRelayAt: address, of: connection.serverAddress))
        }
        guard response.errorCode == 401 else {
            return (
                "it allocates no relay (error \(response.errorCode ?? 0))",
                "Look into its log. Its quotas or its relay ports may be used up."
            )
        }
        return (
            "it refuses the credentials",
            "calls.turn.secret must be coturn's static-auth-secret, with use-auth-secret. Check both clocks too."
        )
    }

    /// Returns advice if a TURN server at a public address hands out a private relay address. The TURN server coturn
    /// does so behind NAT, unless it is told its public address. A server that is itself reached at a private address
    /// gets no advice, because it may be meant for that network only.
    static func remedy(forRelayAt relay: String, of server: String?) -> String? {
        func isPublic(_ address: String?) -> Bool? {
            address.flatMap { try? SocketAddress(ipAddress: $0, port: 0) }.map { ClientAddress($0).isPublic }
        }
        guard isPublic(server) == true, isPublic(relay) == false else { return nil }
        return "Clients on the internet cannot reach that address. Set external-ip=PUBLIC/PRIVATE in coturn."
    }
}
