extension Attack {
    /// Every replica writes all of it.
    static let contents = Attack(
        name: "contents", summary: "a user sends messages of 60 kB at each node as fast as its socket takes them",
        callers: 3
    ) { attacker in
        let account = try await attacker.account()
        let talk = try await attacker.group(of: account, with: [])
        let batch = Array(repeating: HostileSession.message(to: talk, bytes: 60_000), count: 10)
        return { caller in try await attacker.flood(batch, as: account, device: "contents-\(caller)", at: caller) }
    }
}
