import RoostCLI
import RoostClient
import RoostCore
import RoostSystem

@testable import RoostLab

extension Attack {
    /// Any request by or about the victim involves 600,000 members.
    static let groups = Attack(
        name: "groups",
        summary: "two accounts put two others into as many groups of 1,024 members as they may, and ask for presence",
        callers: 64
    ) { attacker in
        let accounts = [try await attacker.account(), try await attacker.account()]
        let crowd = try await concurrently(0..<1_020, width: 16) { _ in try await attacker.stranger().id }
        let victims = Array(attacker.others.prefix(2))
        // The last ones are refused.
        _ = try await concurrently(0..<40, width: 8) { number in
            let owner = accounts[number % 2]
            let partner = accounts[1 - number % 2]
            let members = victims + crowd + [UserID(partner.userID)].compactMap(\.self)
            return try? await attacker.group(of: owner, with: members, at: number, in: PartitionID(0))
        }
        return { caller in
            let target = caller % 4 == 0 ? "/conversations" : "/presence/\(victims[0])"
            try await attacker.call("GET", target, as: accounts[caller % 2], at: caller)
        }
    }
}
