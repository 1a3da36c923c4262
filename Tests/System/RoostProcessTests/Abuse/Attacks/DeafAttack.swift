import NIOCore
import RoostCLI

@testable import RoostLab

extension Attack {
    /// The node must hold each response until it is read.
    static let deaf = Attack(
        name: "deaf", summary: "a user asks for 6 MB of history over 300 connections, and reads none of the answers",
        callers: 300
    ) { attacker in
        let account = try await attacker.account()
        let talk = try await attacker.group(of: account, with: [])
        try await attacker.fill(talk, of: account, messages: 100, bytes: 60_000)
        let request = ByteBuffer(
            string: "GET /api/conversations/\(talk)/messages?size=100 HTTP/1.1\r\nhost: roost\r\n"
                + "authorization: Bearer \(account.token)\r\n\r\n")
        return { caller in try await attacker.hold(request, at: \.clientPort, of: caller, reads: false) }
    }
}
