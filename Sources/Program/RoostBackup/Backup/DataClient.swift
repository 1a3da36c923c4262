internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCluster
internal import RoostCore
internal import RoostModel
internal import RoostSystem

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
        var uuid: UUID128 { UUID128(id) ?? .zero }
    }

    /// An answer that another attempt would not change, or any refusal by the one replica that was asked.
    package struct Refusal: Error, Decodable {
        package var status: Int
        package var detail: String
        var code: String?

        package init(status: Int, detail: String) {
            self.status = status
            self.detail = detail
        }

        var isTemporary: Bool { [429, 502, 503, 504].contains(status) }
    }

    /// Who is asked for a snapshot.
    enum Replica: Hashable, Sendable, CustomStringConvertible {
        case leader
        case node(NodeID)

        var name: String { if case .node(let node) = self { node.name } else { "" } }
        var description: String { self == .leader ? "its leader" : name }
    }

    static let notUpgraded = NodeRunError(
        .unavailable,
        "the cluster has nodes that are older than Roost 1.5: finish the upgrade, or run this command with their version"
    )

    /// Longer than an election takes.
    private static let patienceWithRefusals: Duration = .seconds(15)
    /// Longer than a node waits for others by default.
    private static let patienceWithSilence: Duration = .seconds(6)

    private let endpoints: [Endpoint]
    let bytesPerSecond: Double
    private let patience: Duration
    private let onlyReads: Bool
    private let state = NIOLockedValueBox(
        (endpoint: 0, answered: 0, hasAnswered: false, restsUntil: ContinuousClock.now))
    /// The results that `readAhead` has fetched and `ask` has not returned yet, by their encoded reads.
    private let resultsAhead: NIOLockedValueBox<[String: ByteBuffer]> = NIOLockedValueBox([:])

    /// - Parameters:
    ///   - endpoints: at least one.
    ///   - patience: how long a call is retried.
    ///   - onlyReads: the command leaves nothing half done. So it soon gives up on a cluster that says it cannot serve,
    ///     and soon turns from a silent node to the next.
    ///   - expectsCluster: retry the first call too.
    package init(
        _ endpoints: [Endpoint], bytesPerSecond: Double, patience: Duration = .seconds(120),
        onlyReads: Bool = false, expectsCluster: Bool = false
    ) {
        self.endpoints = endpoints
        self.bytesPerSecond = bytesPerSecond
        self.patience = patience
        self.onlyReads = onlyReads
        state.withLockedValue { $0.hasAnswered = expectsCluster }
    }

    /// - Parameter purpose: for the audit log.
    func begin<Answer: Decodable>(_ purpose: String, as: Answer.Type = Cluster.self) async throws -> Answer {
        try await post("begin", ["purpose": purpose])
    }

    /// Refuses a cluster that still serves with nodes to which this build does not talk.
    func requireUpgraded() async throws {
        let oldest = PeerFrameCodec.oldest
        // Nodes that have just started may not have announced their version yet.
        for attempt in 0..<20 {
            if attempt > 0 { try await pause(.milliseconds(250)) }
            let versions = try await ask(RingRead())?.present.map(\.speaks) ?? []
            // Nodes of this build do not wait for a member that is too old for them, which may be dead.
            if versions.min() ?? 0 >= oldest || versions.max() ?? 0 > oldest { return }
        }
        throw Self.notUpgraded
    }

    /// The version of the peer protocol that all nodes speak.
    func spokenVersion() async throws -> UInt16 { max(try await ask(RingRead())?.speaks ?? 0, PeerFrameCodec.oldest) }

    /// For a caller that is told to ask again. It does not wait if the client has no patience.
    func pause(_ duration: Duration) async throws { try await Task.sleep(for: min(duration, patience)) }

    func noteBackup() async throws { _ = try await call("POST", "backed-up") }

    func ask<Read: PartitionRead>(_ read: Read, of partition: PartitionID? = nil) async throws -> Read.Answer {
        let request = read.request.base64URL
        if partition == nil, let result = resultsAhead.withLockedValue({ $0.removeValue(forKey: request) }) {
            return try Read.decode(result)
        }
        let target = "read" + (partition.map { "?partition=\($0)" } ?? "")
        let body = Array(try JSONEncoder().encode(["request": request]))
        return try Read.decode(ByteBuffer(bytes: try await call("POST", target, body)))
    }

    /// Returns the results of many small reads, in their order, with few requests.
    func ask<Read: PartitionRead>(all reads: [Read]) async throws -> [Read.Answer] {
        var answers: [Read.Answer] = []
        for batch in reads.chunks(of: DataRoutes.maxReads) {
            let first = try await results(of: batch.map(\.request.base64URL))
            answers += try first.map { try Read.decode($0) }
            answers += try await concurrently(batch.dropFirst(first.count)) { try await self.ask($0) }
        }
        return answers
    }

    /// Fetches the results of the first reads, as many as one response holds, and returns them. `ask` returns each of
    /// them once more without a request, until `forgetResultsAhead` is called.
    @discardableResult
    func readAhead<Read: PartitionRead>(_ reads: [Read]) async throws -> [Read.Answer] {
        let requests = reads.prefix(DataRoutes.maxReads).map(\.request.base64URL)
        let found = try await results(of: requests)
        resultsAhead.withLockedValue { $0.merge(zip(requests, found)) { _, newer in newer } }
        return try found.map { try Read.decode($0) }
    }

    func forgetResultsAhead() { resultsAhead.set([:]) }

    /// Returns the encoded results of the first requests. There are none from a node that takes only single reads.
    private func results(of requests: [String]) async throws -> [ByteBuffer] {
        guard requests.count > 1 else { return [] }
        var body: ByteBuffer
        do {
            let encoded = Array(try JSONEncoder().encode(["requests": requests]))
            body = ByteBuffer(bytes: try await call("POST", "read", encoded))
        } catch let refusal as Refusal where [400, 413].contains(refusal.status) {
            return []
        }
        var results: [ByteBuffer] = []
        while let result = body.readLengthPrefixedSlice(as: UInt32.self) { results.append(result) }
        return results
    }

    /// Asks once, and throws any refusal.
    func ask<Read: PartitionRead>(_ read: Read, of partition: PartitionID, at replica: Replica) async throws
        -> Read.Answer
    {
        let body = Array(try JSONEncoder().encode(["request": read.request.base64URL, "node": replica.name]))
        return try Read.decode(
            ByteBuffer(bytes: try await call("POST", "read?partition=\(partition)", body, isOnce: true)))
    }

    /// Empty if its SHA-256 is `known`. Nil if the replica does not have the snapshot open, or does not answer.
    func piece(_ read: SnapshotPieceRead, at replica: Replica, unless known: String?) async throws -> Data? {
        let body = try JSONEncoder().encode(["request": read.base64URL, "node": replica.name, "known": known ?? ""])
        do { return Data(try await call("POST", "piece", Array(body), isOnce: true)) } catch let refusal as Refusal {
            guard refusal.status == 404 || refusal.isTemporary else { throw refusal }
            return nil
        }
    }

    /// Returns the account of each user, or nil for one who has none.
    func accounts(of users: [UserID]) async throws -> [AccountRecord?] {
        try await ask(all: users.map { AccountRead($0) })
    }

    func voters(of partition: PartitionID) async throws -> [NodeID] { try await ask(VotersRead(), of: partition) }

    /// What damage has destroyed in partitions without another copy.
    func losses() async throws -> [String] {
        struct Answer: Decodable { var losses: [String]? }
        return try (await post("losses", [String: String]()) as Answer).losses ?? []
    }

    /// The worst that `roost doctor` would find, with what to do about it. Nil if all is well, or no node says.
    func diagnosis() async -> String? {
        let endpoint = endpoints[state.withLockedValue { $0.answered }]
        guard let body = try? await endpoint("GET", "/admin/health", nil).body,
            let findings = try? JSONDecoder().decode(Health.self, from: Data(body)).findings
        else { return nil }
        let serious = findings.filter { [.critical, .error].contains($0.level) }.prefix(3)
        return serious.isEmpty ? nil : serious.map { "\($0.what). \($0.first)" }.joined(separator: " ")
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

    /// - Parameters:
    ///   - target: below `/admin/data/`.
    ///   - isOnce: the first answer counts, whatever it is. The call is repeated only if a node gives none.
    func call(_ method: String, _ target: String, _ body: [UInt8]? = nil, isOnce: Bool = false) async throws -> [UInt8]
    {
        let (first, _, hasAnswered, restsUntil) = state.withLockedValue { $0 }
        try await Task.sleep(until: restsUntil)
        let start = ContinuousClock.now
        var (trouble, isRefused) = ("", false)
        for attempt in 0... {
            if onlyReads, isRefused, attempt > 1, .now >= start + Self.patienceWithRefusals { break }
            // A wrong address fails at once. Only work that has begun is worth waiting for.
            if attempt >= endpoints.count {
                guard hasAnswered, .now < start + patience else { break }
                try await Task.sleep(for: .milliseconds(500))
            }
            let endpoint = (first + attempt) % endpoints.count
            do {
                // Files may be slow, and the last node gets all the time that its connection allows.
                let isHurried = onlyReads && method == "POST" && attempt < endpoints.count - 1
                let answer = try await Self.within(isHurried ? Self.patienceWithSilence : nil) { [endpoints] in
                    try await endpoints[endpoint](method, "/admin/data/" + target, body)
                }
                state.withLockedValue { $0.answered = endpoint }
                guard answer.status == 200 else {
                    throw (try? JSONDecoder().decode(Refusal.self, from: Data(answer.body)))
                        ?? Refusal(status: answer.status, detail: "HTTP status \(answer.status)")
                }
                let cost = Duration.seconds(Double(answer.body.count + (body?.count ?? 0)) / bytesPerSecond)
                state.withLockedValue { $0 = (endpoint, endpoint, true, max($0.restsUntil, start) + cost) }
                return answer.body
            } catch let refusal as Refusal {
                guard refusal.isTemporary, !isOnce else { throw refusal }
                (trouble, isRefused) = (refusal.detail, true)
            } catch {
                if !isRefused { trouble = "\(error)" }
            }
        }
        throw NodeRunError(.unavailable, "the cluster is not available: \(trouble)")
    }

    private static func within<Answer: Sendable>(
        _ limit: Duration?, _ body: @escaping @Sendable () async throws -> Answer
    ) async throws -> Answer {
        guard let limit else { return try await body() }
        return try await withThrowingTaskGroup(of: Answer?.self) { group in
            group.addTask { try await body() }
            group.addTask {
                try await Task.sleep(for: limit)
                return nil
            }
            defer { group.cancelAll() }
            guard let answer = try await group.next() ?? nil else { throw NodeRunError(.unavailable, "a node hangs") }
            return answer
        }
    }
}
