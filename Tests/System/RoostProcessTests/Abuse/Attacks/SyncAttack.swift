import RoostSystem

@testable import RoostLab

extension Attack {
    /// Each call looks at all conversations of the caller, however little it returns.
    static let sync = Attack(
        name: "sync",
        summary: "a user with 9,000 groups of their own syncs one message from all of them, 400 calls at once",
        callers: 400, isJudgedByLoopShare: true
    ) { attacker in
        let account = try await attacker.account()
        // Some are refused: each partition has a part of the limit.
        _ = try await concurrently(0..<9_000, width: 64) { number in
            try? await attacker.group(of: account, with: [], at: number)
        }
        return { caller in
            try await attacker.call("GET", "/sync?since=0&limit=1", as: account, at: caller)
        }
    }
}
