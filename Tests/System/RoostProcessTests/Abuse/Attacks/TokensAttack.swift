import RoostCLI
import RoostClient
import RoostSystem

@testable import RoostLab

extension Attack {
    /// A key that a node does not know may be new: it has to ask.
    static let tokens = Attack(
        name: "tokens", summary: "somebody without an account shows tokens signed by unknown keys, 64 at once",
        callers: 64
    ) { attacker in
        let account = try await attacker.account()
        let claims = account.token.split(separator: ".").dropFirst().joined(separator: ".")
        return { caller in
            let key = UInt64.random(in: 0...UInt64.max)
            let forged = Base64URL.encode(Array(#"{"alg":"HS256","typ":"at+jwt","kid":"\#(key)"}"#.utf8)) + "." + claims
            let nobody = BenchUser(username: "", userID: account.userID, token: forged)
            try await attacker.call("GET", "/conversations", as: nobody, at: caller)
        }
    }
}
