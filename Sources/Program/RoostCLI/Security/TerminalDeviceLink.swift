internal import Foundation
internal import RoostClient

/// Logs in with a code that another device of the user shows, on which they are already signed in. Instructions are
/// printed to standard error.
struct TerminalDeviceLink {
    private struct Claim: Decodable {
        let ticket: String
        let digits: String
        let username: String
    }

    private static let pollInterval: Duration = .milliseconds(500)
    /// How long failed requests are retried. A code expires sooner than this, so the timeout is reached only while no
    /// node responds.
    private static let timeout: Duration = .seconds(150)

    let client: RoostClient
    let code: String
    let deviceID: String

    /// Waits for the approval. Returns the account's name, and the body of the response with the token.
    func run() async throws -> (username: String, answer: [UInt8]) {
        let fields = ["code": code, "device_id": deviceID, "device_name": "roost on \(Self.hostName)"]
        let claimed = try await client.call("POST", "/link", token: nil, body: Array(JSONEncoder().encode(fields)))
        guard claimed.isSuccess else { throw APICoding.error(of: claimed) }
        guard let claim = try? JSONDecoder().decode(Claim.self, from: Data(claimed.body)) else {
            throw Failure("the server's answer can't be read")
        }
        Console.note("You are about to log in as \(claim.username). If that is not your account, press Ctrl-C.")
        Console.note("Approve on the other device, if it shows the digits \(claim.digits).")
        return (claim.username, try await token(for: claim.ticket))
    }

    private func token(for ticket: String) async throws -> [UInt8] {
        let body = Array(try JSONEncoder().encode(["ticket": ticket]))
        let deadline = ContinuousClock.now + Self.timeout
        while true {
            do {
                let response = try await client.call("POST", "/link/token", token: nil, body: body)
                guard response.isSuccess else { throw APICoding.error(of: response) }
                if response.status != 202 { return response.body }
            } catch let error as RoostError where Self.isTemporary(error) && ContinuousClock.now < deadline {
                // The ticket stays valid while a node restarts or a partition elects its leader.
            }
            try await Task.sleep(for: Self.pollInterval)
        }
    }

    private static func isTemporary(_ error: RoostError) -> Bool {
        [.unreachable, .unavailable, .timeout, .rateLimited].contains(error.code)
    }

    /// This machine's host name. `ProcessInfo.hostName` is avoided, because it would wait for a name server.
    private static var hostName: String {
        var name = [CChar](repeating: 0, count: 256)
        guard gethostname(&name, name.count - 1) == 0 else { return "a computer" }
        return String(decoding: name.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
