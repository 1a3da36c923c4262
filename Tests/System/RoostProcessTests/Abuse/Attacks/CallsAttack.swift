import RoostCLI

@testable import RoostLab

extension Attack {
    /// Ten seconds' worth may come at once.
    static let calls = Attack(
        name: "calls", summary: "a user makes every kind of call as fast as it is answered, 8 of each at once",
        callers: 64
    ) { attacker in
        let account = try await attacker.account()
        let talk = try await attacker.group(of: account, with: attacker.others)
        let partner = attacker.others[0]
        let calls: [(method: String, target: String, body: String?)] = [
            ("GET", "/conversations", nil), ("GET", "/conversations/\(talk)", nil),
            ("GET", "/conversations/\(talk)/messages", nil), ("GET", "/devices", nil),
            ("GET", "/users?username=\(account.username)", nil), ("GET", "/presence/\(partner)", nil),
            ("PUT", "/settings", #"{"hide_last_seen":true}"#),
            ("POST", "/conversations", #"{"type":"group","user_ids":["\#(partner)"]}"#),
        ]
        return { caller in
            let call = calls[caller % calls.count]
            try await attacker.call(call.method, call.target, as: account, call.body, at: caller / calls.count)
        }
    }
}
