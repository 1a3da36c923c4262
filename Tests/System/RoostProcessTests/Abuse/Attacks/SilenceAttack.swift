import NIOCore
import RoostCLI

@testable import RoostLab

extension Attack {
    static let silence = Attack(
        name: "silence",
        summary: "2,000 connections to client ports and 300 to each admin port send half a request head",
        callers: 2_900
    ) { attacker in
        let half = ByteBuffer(string: "GET /livez HTTP/1.1\r\nhost: ")
        return { caller in
            let port = caller < 900 ? \LocalCluster.Node.adminPort : \.clientPort
            try await attacker.hold(half, at: port, of: caller, from: caller / 400)
        }
    }
}
