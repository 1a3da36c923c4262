import RoostClient

extension Attack {
    /// A password costs as much to refuse as to accept.
    static let logins = Attack(
        name: "logins", summary: "eight addresses try passwords of accounts that do not exist, 64 at once", callers: 64
    ) { attacker in
        { caller in
            let name = "nobody-\(UInt32.random(in: 0...UInt32.max))"
            try await attacker.call(
                "POST", "/login", as: nil, #"{"username":"\#(name)","password":"wrong"}"#, at: caller, from: caller % 8)
        }
    }
}
