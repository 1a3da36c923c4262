import NIOCore

extension Attack {
    /// Each frame is parsed and answered with an error, and counts into no rate of messages.
    static let frames = Attack(
        name: "frames",
        summary: "a session at each node sends frames that are not JSON as fast as its socket takes them",
        callers: 3
    ) { attacker in
        let account = try await attacker.account()
        let batch = [ByteBuffer](repeating: ByteBuffer(string: #"{"op":"send","content":"#), count: 500)
        return { caller in try await attacker.flood(batch, as: account, device: "frames-\(caller)", at: caller) }
    }
}
