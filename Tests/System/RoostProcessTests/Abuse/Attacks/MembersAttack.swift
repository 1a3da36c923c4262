import RoostSystem

@testable import RoostLab

extension Attack {
    /// Each change is a log entry, and every member is notified of it.
    static let members = Attack(
        name: "members", summary: "the owner of a group adds and removes 500 members at a time, 16 calls at once",
        callers: 16
    ) { attacker in
        let account = try await attacker.account()
        let crowd = try await concurrently(0..<500, width: 16) { _ in try await attacker.stranger().id }
        let talk = try await attacker.group(of: account, with: crowd + attacker.others)
        let list = crowd.map { "\"\($0)\"" }.joined(separator: ",")
        return { caller in
            let action = caller % 2 == 0 ? "add" : "remove"
            try await attacker.call(
                "POST", "/conversations/\(talk)/members", as: account,
                #"{"action":"\#(action)","user_ids":[\#(list)]}"#, at: caller)
        }
    }
}
