extension Attack {
    /// Each answer has 6 MB.
    static let history = Attack(
        name: "history", summary: "a user reads their longest messages, 100 of 60 kB a call, 64 calls at once",
        callers: 64
    ) { attacker in
        let account = try await attacker.account()
        let talk = try await attacker.group(of: account, with: [])
        try await attacker.fill(talk, of: account, messages: 100, bytes: 60_000)
        return { caller in
            try await attacker.call("GET", "/conversations/\(talk)/messages?size=100", as: account, at: caller)
        }
    }
}
