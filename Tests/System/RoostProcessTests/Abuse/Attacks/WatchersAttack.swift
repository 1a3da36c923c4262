import NIOCore
import RoostSystem

@testable import RoostLab

extension Attack {
    static let watchers = Attack(
        name: "watchers", summary: "sessions at each node subscribe to the presence of 512 users, over and over",
        callers: 24
    ) { attacker in
        let account = try await attacker.account()
        let crowd = try await concurrently(0..<512, width: 16) { _ in try await attacker.stranger().id }
        _ = try await attacker.group(of: account, with: crowd)
        let list = crowd.map { "\"\($0)\"" }.joined(separator: ",")
        let batch = [ByteBuffer](repeating: ByteBuffer(string: #"{"op":"subscribe","presence":[\#(list)]}"#), count: 10)
        return { caller in try await attacker.flood(batch, as: account, device: "watchers-\(caller)", at: caller) }
    }
}
