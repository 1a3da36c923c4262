internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostChat
internal import RoostCore
package import RoostServer

/// The calling side of `DataRoutes`. It keeps to a rate, and tries the next node when one fails.
package final class DataClient: Sendable {
    /// Makes one call to a node's admin port. Throws if the node does not answer.
    package typealias Endpoint =
        @Sendable (_ method: String, _ target: String, _ body: [UInt8]?) async throws -> (status: Int, body: [UInt8])

    struct Cluster: Codable, Equatable {
        var name: String
        var id: String
        var partitions: UInt16

        var partitionIDs: [PartitionID] { (0..<partitions).map { PartitionID($0) } }
    }

    /// An answer that another attempt would not change.
    package struct Refusal: Error, Decodable {
        package var status: Int
        package var detail: String
    }

    /// The version of the peer protocol that has snapshots and lists conversations.
    static let leastVersion: UInt16 = 2
    package static let notUpgraded = NodeRunError(
        .unavailable, "the cluster has nodes of version 1.0: finish the upgrade, or run this command with roost 1.0")

    private let endpoints: [Endpoint]
    let bytesPerSecond: Double
    private let patience: Duration
    private let state = NIOLockedValueBox((endpoint: 0, hasAnswered: false, restsUntil: ContinuousClock.now))

    /// - Parameters:
    ///   - endpoints: at least one.
    ///   - patience: how long a call is retried.
    ///   - expectsCluster: retry the first call too.
    package init(
        _ endpoints: [Endpoint], bytesPerSecond: Double, patience: Duration = .seconds(120),
        expectsCluster: Bool = false
    ) {
        self.endpoints = endpoints
        self.bytesPerSecond = bytesPerSecond
        self.patience = patience
        state.withLockedValue { $0.hasAnswered = expectsCluster }
    }

    /// - Parameter purpose: for the audit log.
    func begin<Answer: Decodable>(_ purpose: String, as: Answer.Type = Cluster.self) async throws -> Answer {
        try await post("begin", ["purpose": purpose])
    }

    func requireUpgraded() async throws {
        // Nodes that have just started may not have announced their version yet.
        guard try await isUpgraded(attempts: 20) else { throw Self.notUpgraded }
    }

    func isUpgraded(attempts: Int = 1) async throws -> Bool {
        do {
            for attempt in 0..<attempts {
                if attempt > 0 { try await pause(.milliseconds(250)) }
                if try await ask(RingRead())?.speaks ?? 1 >= Self.leastVersion { return true }
            }
        } catch let refusal as Refusal where refusal.status == 400 {
            // A node of 1.0 refuses the read.
        }
        return false
    }

    /// For a caller that is told to ask again. It does not wait if the client has no patience.
    func pause(_ duration: Duration) async throws { try await Task.sleep(for: min(duration, patience)) }

    func noteBackup() async throws { _ = try await call("POST", "backed-up") }

    func ask<Read: PartitionRead>(_ read: Read, of partition: PartitionID? = nil) async throws -> Read.Answer {
        let target = "read" + (partition.map { "?partition=\($0)" } ?? "")
        let body = Array(try JSONEncoder().encode(["request": read.request.base64URL]))
        return try Read.decode(ByteBuffer(bytes: try await call("POST", target, body)))
    }

    /// Empty if its SHA-256 is `known`. Nil if the snapshot is not open at the partition's leader.
    func piece(_ read: SnapshotPieceRead, unless known: String?) async throws -> Data? {
        let body = try JSONEncoder().encode(["request": read.base64URL, "known": known ?? ""])
        do { return Data(try await call("POST", "piece", Array(body))) } catch let refusal as Refusal {
            guard refusal.status == 404 else { throw refusal }
            return nil
        }
    }

    /// Applies the commands in order, and returns a result for each.
    func apply(_ commands: [Command]) async throws -> [CommandResult] {
        let texts = commands.map(\.base64URL)
        var results: [CommandResult] = []
        while results.count < texts.count {
            var room = 64 << 10
            let batch = texts[results.count...].prefix { text in
                defer { room -= text.utf8.count }
                return room > 0
            }
            let answer: [String: [String]] = try await post("import", ["commands": Array(batch)])
            let more = (answer["results"] ?? []).compactMap { CommandResult(base64URL: $0) }
            guard !more.isEmpty else { throw NodeRunError(.software, "the node's answer has no results") }
            results += more
        }
        return results
    }

    private func post<Answer: Decodable>(_ target: String, _ body: some Encodable) async throws -> Answer {
        let answer = try await call("POST", target, Array(JSONEncoder().encode(body)))
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(Answer.self, from: Data(answer))
    }

    /// - Parameter target: below `/admin/data/`.
    func call(_ method: String, _ target: String, _ body: [UInt8]? = nil) async throws -> [UInt8] {
        let (first, hasAnswered, restsUntil) = state.withLockedValue { $0 }
        try await Task.sleep(until: restsUntil)
        let start = ContinuousClock.now
        var trouble = ""
        for attempt in 0... {
            // A wrong address fails at once. Only work that has begun is worth waiting for.
            if attempt >= endpoints.count {
                guard hasAnswered, .now < start + patience else { break }
                try await Task.sleep(for: .milliseconds(500))
            }
            let endpoint = (first + attempt) % endpoints.count
            do {
                let answer = try await endpoints[endpoint](method, "/admin/data/" + target, body)
                guard answer.status == 200 else {
                    throw (try? JSONDecoder().decode(Refusal.self, from: Data(answer.body)))
                        ?? Refusal(status: answer.status, detail: "HTTP status \(answer.status)")
                }
                let cost = Duration.seconds(Double(answer.body.count + (body?.count ?? 0)) / bytesPerSecond)
                state.withLockedValue { $0 = (endpoint, true, max($0.restsUntil, start) + cost) }
                return answer.body
            } catch let refusal as Refusal {
                guard [429, 502, 503, 504].contains(refusal.status) else { throw refusal }
                trouble = refusal.detail
            } catch {
                trouble = "\(error)"
            }
        }
        throw NodeRunError(.unavailable, "the cluster is not available: \(trouble)")
    }
}
