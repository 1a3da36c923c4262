internal import NIOCore
package import RoostChat
package import RoostCore
package import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension NodeService {
    /// Gives `body` nine tenths of the HTTP timeout, which leaves time to report a failure.
    package func withinHTTPTimeout<Answer>(_ body: () async throws -> Answer) async rethrows -> Answer {
        try await within(milliseconds: configuration.timing.httpTimeoutMilliseconds * 9 / 10, body)
    }

    /// The rate limit cost of a call that asks every partition. Those reads are small and batched.
    package var callsOfAll: Int { max(1, configuration.partitions / 4) }

    /// This node and the others that were not removed, sorted.
    package func presentNodes() async -> [NodeID] {
        Set(await view().ring.filter { $0.state != .removed }.map(\.node) + [nodeID]).sorted()
    }

    /// - Throws: the partition's refusal, or 503 if it has no leader.
    package func ask<Read: PartitionRead>(
        _ question: Read, of partition: PartitionID? = nil, explaining: [Rejection: Problem] = [:]
    ) async throws(Problem) -> Read.Answer {
        let encoded: ReadAnswer = await read(question.request, of: partition)
        let isLarge: Bool = (try? encoded.get())?.readableBytes ?? 0 > Response.maxBytesOnLoop
        switch await offLoop(if: isLarge, { question.result(encoded) }) {
        case .success(let answer): return answer
        case .failure(let rejection):
            if let problem = explaining[rejection] { throw problem }
            throw await problem(rejection, needing: question.request.since)
        }
    }

    /// During an upgrade, what needs a newer version of the peer protocol is `unavailable` although all is well.
    package func problem(_ rejection: Rejection, needing version: UInt16) async -> Problem {
        guard rejection == .unavailable, await isAwaitingUpgrade(to: version) else { return Problem(rejection) }
        return .unavailable(Rejection.awaitsUpgrade)
    }

    /// Whether some node does not speak this version of the peer protocol yet.
    func isAwaitingUpgrade(to version: UInt16) async -> Bool {
        guard version > PeerFrameCodec.oldest else { return false }
        return await view().ring.contains { $0.state != .removed && $0.speaks < version }
    }

    /// Whether all nodes run Roost 2.0. Until then, the log cannot store what restricts customers and back ends.
    package func isUpgraded() async -> Bool { await !isAwaitingUpgrade(to: PeerFrameCodec.roost2) }

    /// Asks every partition, and returns the answers in partition order.
    package func askAll<Read: PartitionRead>(
        _ question: @Sendable (PartitionID) -> Read
    ) async throws(Problem) -> [Read.Answer] {
        var answers: [Read.Answer] = []
        for (number, answer) in await readAll({ question($0).request }).enumerated() {
            answers.append(try question(PartitionID(UInt16(number))).result(answer).mapError(Problem.init).get())
        }
        return answers
    }

    /// Groups `items` by partition, asks each one once, and joins the answers.
    package func byPartition<Item: Sendable, Answer: Sendable>(
        _ items: [Item], of uuid: (Item) -> UUID128,
        _ ask: @escaping @Sendable ([Item], PartitionID) async throws -> [Answer]
    ) async throws -> [Answer] {
        let groups = Dictionary(grouping: items) { PartitionID(of: uuid($0), count: configuration.partitions) }
        let sorted = groups.sorted { $0.key < $1.key }.map { (partition: $0.key, items: $0.value) }
        return try await concurrently(sorted) { try await ask($0.items, $0.partition) }.flatMap { $0 }
    }

    /// Proposes a command and waits for its result. Throws as `ask` does.
    /// - Parameter explaining: what some refusals mean for this command.
    @discardableResult
    package func apply(_ command: Command, explaining: [Rejection: Problem] = [:]) async throws(Problem)
        -> CommandResult
    {
        let result = await propose(command)
        if case .rejected(let rejection) = result {
            if let problem = explaining[rejection] { throw problem }
            if let why = command.sending?.explanation(of: rejection) {
                throw Problem(Problem(rejection).status, why.code.rawValue, why.detail)
            }
            if rejection == .limitExceeded,
                let limit = command.reachedLimit(maxMembers: configuration.limits.maxMembers)
            {
                throw .limitExceeded(limit)
            }
            throw await problem(rejection, needing: command.oldestVersion)
        }
        if case .tooSoon(let wait) = result {
            throw .rateLimited(CommandResult.slowMode(wait), UInt64(wait) * 1_000_000)
        }
        return result
    }

    @discardableResult
    package func apply(
        _ command: some StoredCommand, explaining: [Rejection: Problem] = [:]
    ) async throws(Problem) -> CommandResult {
        try await apply(Command(command), explaining: explaining)
    }
}
