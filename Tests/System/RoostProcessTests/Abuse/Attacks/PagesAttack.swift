import NIOCore
import RoostCLI

@testable import RoostLab

extension Attack {
    /// The longest answers for which nobody needs a token.
    static let pages = Attack(
        name: "pages",
        summary: "somebody without an account loads the web client 100 times over each of 64 connections",
        callers: 64
    ) { attacker in
        let call = "GET / HTTP/1.1\r\nhost: roost\r\n"
        let request = ByteBuffer(
            string: String(repeating: call + "\r\n", count: 99) + call + "connection: close\r\n\r\n")
        return { caller in try await attacker.hold(request, at: \.clientPort, of: caller, from: caller) }
    }
}
