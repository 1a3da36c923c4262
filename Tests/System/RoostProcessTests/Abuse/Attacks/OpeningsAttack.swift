extension Attack {
    static let openings = Attack(
        name: "openings", summary: "a user opens sessions of 32 devices and closes them at once, over and over",
        callers: 96
    ) { attacker in
        let account = try await attacker.account()
        return { caller in
            try await attacker.session(of: account, device: "openings-\(caller % 32)", at: caller) { _ in }
        }
    }
}
