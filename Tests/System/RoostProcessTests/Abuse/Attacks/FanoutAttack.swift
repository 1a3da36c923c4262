import RoostCLI
import RoostModel
import RoostSystem

@testable import RoostLab

extension Attack {
    /// One message is 256 deliveries; each of them is acknowledged.
    static let fanout = Attack(
        name: "fanout", summary: "a user sends 1,000 messages a second to a group with 256 devices online", callers: 257
    ) { attacker in
        let accounts = try await concurrently(0..<16, width: 8) { _ in try await attacker.account() }
        let talk = try await attacker.group(
            of: accounts[0], with: accounts.dropFirst().compactMap { UserID($0.userID) })
        let batch = Array(repeating: HostileSession.message(to: talk, bytes: 100), count: 50)
        return { caller in
            let query = "&start=now&ack=auto"
            if caller > 0 {
                let user = accounts[caller % 16]
                try await attacker.session(of: user, device: "fanout-\(caller)", query: query, at: caller) {
                    try await $0.listen()
                }
            } else {
                try await attacker.flood(
                    batch, as: accounts[0], device: "fanout", query: query, at: 0, pause: .milliseconds(50))
            }
        }
    }
}
