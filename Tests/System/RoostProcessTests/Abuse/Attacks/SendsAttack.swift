extension Attack {
    static let sends = Attack(
        name: "sends", summary: "a user sends 2,000 messages a second at each node, as many as the limits let through",
        callers: 6
    ) { attacker in
        let account = try await attacker.account()
        let talk = try await attacker.group(of: account, with: [])
        let batch = Array(repeating: HostileSession.message(to: talk, bytes: 100), count: 50)
        return { caller in
            try await attacker.flood(
                batch, as: account, device: "sends-\(caller)", at: caller, pause: .milliseconds(50))
        }
    }
}
