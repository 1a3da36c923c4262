import RoostCLI
import RoostClient

@testable import RoostLab

extension Attack {
    /// Large files strain disks and links, small ones the syncs. Four daily allowances outlast the default run.
    static let uploads = Attack(
        name: "uploads", summary: "four users upload files of 4 MiB and of 1 KiB, 24 at once", callers: 24
    ) { attacker in
        var made: [BenchUser] = []
        for _ in 0..<4 { made.append(try await attacker.account()) }
        let accounts = made
        let files = [4 << 20, 4 << 20, 4 << 20, 1 << 10].map { [UInt8](repeating: 7, count: $0) }
        return { caller in
            let (bytes, token) = (files[caller % 4], accounts[caller % 4].token)
            _ = try await attacker.client(at: caller).upload(bytes, name: "noise", token: token)
            attacker.note("\(bytes.count >> 10) KiB")
        }
    }

    static let downloads = Attack(
        name: "downloads", summary: "a user downloads a file of 4 MiB, 24 times at once", callers: 24
    ) { attacker in
        let token = try await attacker.account().token
        let file = try await BenchUsers.again {
            try await attacker.client(at: 0).upload([UInt8](repeating: 7, count: 4 << 20), name: "noise", token: token)
        }
        return { caller in
            let bytes = try await attacker.client(at: caller).download(file, token: token)
            attacker.note("\(bytes.count >> 10) KiB")
        }
    }
}
