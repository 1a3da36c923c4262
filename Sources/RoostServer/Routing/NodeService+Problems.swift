internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode

extension NodeService {
    /// - Throws: the partition's refusal, or 503 if it has no leader.
    func ask<Read: PartitionRead>(
        _ question: Read, of partition: PartitionID? = nil
    ) async throws(Problem) -> Read.Answer {
        try Problem.unwrap(await read(question, of: partition))
    }

    /// Asks every partition, and returns the answers in partition order.
    func askAll<Read: PartitionRead>(
        _ question: @Sendable (PartitionID) -> Read
    ) async throws(Problem) -> [Read.Answer] {
        var answers: [Read.Answer] = []
        for (number, answer) in await readAll({ question($0).request }).enumerated() {
            answers.append(try Problem.unwrap(question(PartitionID(UInt16(number))).result(answer)))
        }
        return answers
    }

    /// Proposes a command and waits for its result. Throws as `ask` does.
    @discardableResult
    func apply(_ command: Command) async throws(Problem) -> CommandResult {
        let result = await propose(command)
        if case .rejected(let rejection) = result { throw Problem(rejection) }
        return result
    }

    @discardableResult
    func apply(_ command: some StoredCommand) async throws(Problem) -> CommandResult {
        try await apply(Command(command))
    }
}

extension Problem {
    fileprivate static func unwrap<Answer>(_ result: Result<Answer, Rejection>) throws(Problem) -> Answer {
        do { return try result.get() } catch { throw Problem(error) }
    }
}
