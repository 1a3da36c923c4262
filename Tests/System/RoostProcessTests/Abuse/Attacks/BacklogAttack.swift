extension Attack {
    /// A new device receives the entire backlog.
    static let backlog = Attack(
        name: "backlog", summary: "a user opens sessions of new devices, each of which is sent 5,000 old messages",
        callers: 16
    ) { attacker in
        let account = try await attacker.account()
        let talk = try await attacker.group(of: account, with: [])
        try await attacker.fill(talk, of: account, messages: 5_000, bytes: 1_000)
        return { caller in
            let device = "backlog-\(UInt32.random(in: 0...UInt32.max))"
            try await attacker.session(of: account, device: device, query: "&ack=auto", at: caller) { session in
                for _ in 0..<50 where session.answers < 5_000 { try await Task.sleep(for: .milliseconds(20)) }
            }
            try await attacker.call("DELETE", "/devices/\(device)", as: account, at: caller)
        }
    }
}
