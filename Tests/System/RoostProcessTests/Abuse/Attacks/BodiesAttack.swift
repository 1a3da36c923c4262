import NIOCore
import RoostCLI

@testable import RoostLab

extension Attack {
    /// No account is needed for it.
    static let bodies = Attack(
        name: "bodies", summary: "1,500 connections send all but the last byte of a login of 256 KiB", callers: 1_500
    ) { attacker in
        var request = ByteBuffer(
            string: "POST /api/login HTTP/1.1\r\nhost: roost\r\ncontent-type: application/json\r\n"
                + "content-length: 262144\r\n\r\n")
        request.writeRepeatingByte(UInt8(ascii: " "), count: 262_143)
        let bytes = request
        return { caller in try await attacker.hold(bytes, at: \.clientPort, of: caller, from: caller / 500) }
    }
}
