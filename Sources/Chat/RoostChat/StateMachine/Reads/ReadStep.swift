package import RoostModel

/// The outcome of one step of a read: either its end, or something that the replica must fetch before the read can
/// continue.
package enum ReadStep<Answer: Sendable>: Sendable {
    package typealias Next = @Sendable (ReplicaView) -> ReadStep

    case answer(Answer)
    case refuse(Rejection)
    /// The replica has lost its leadership since it proved that leadership for this read.
    case notLeader
    /// Runs `job` on a thread that reads the database. Users take turns on those threads, and the job counts towards
    /// the given user's turn.
    case lookUp(for: UserID?, Freshness, job: @Sendable (any ChatStore) throws -> Next, failed: Next)
    /// Loads rows from the database into the cache of the partition's state.
    case load(StateNeeds, Next)
    /// Sends a read to another partition, and continues with its result.
    case ask(ReadRequest, @Sendable (ReadAnswer) -> Next)

    init(_ result: Result<Answer, Rejection>) {
        switch result {
        case .success(let answer): self = .answer(answer)
        case .failure(let rejection): self = .refuse(rejection)
        }
    }

    /// Returns a step that runs `job` on a reader thread, and passes what it finds to `next`.
    /// - Parameter user: the user for whom the lookup is made, or nil for an operator.
    static func lookUp<Found: Sendable>(
        for user: UserID?, _ freshness: Freshness, otherwise: ReadStep = .refuse(.unavailable),
        _ job: @escaping @Sendable (any ChatStore) throws -> Found,
        then next: @escaping @Sendable (Found, ReplicaView) -> ReadStep
    ) -> ReadStep {
        let job: @Sendable (any ChatStore) throws -> Next = { store in
            let found = try job(store)
            return { next(found, $0) }
        }
        return .lookUp(for: user, freshness, job: job, failed: { _ in otherwise })
    }

    /// Returns a step that ends the read with whatever `job` finds.
    static func lookUp(
        for user: UserID?, _ freshness: Freshness, otherwise: ReadStep = .refuse(.unavailable),
        _ job: @escaping @Sendable (any ChatStore) throws -> Answer
    ) -> ReadStep {
        lookUp(for: user, freshness, otherwise: otherwise, job) { answer, _ in .answer(answer) }
    }

    /// Returns a step that continues with `more` once this read has its result.
    func then<Other>(_ more: @escaping @Sendable (Answer) -> ReadStep<Other>) -> ReadStep<Other> {
        @Sendable func follow(_ next: @escaping Next) -> ReadStep<Other>.Next { { next($0).then(more) } }
        return switch self {
        case .answer(let answer): more(answer)
        case .refuse(let rejection): .refuse(rejection)
        case .notLeader: .notLeader
        case .lookUp(let user, let freshness, let job, let failed):
            .lookUp(for: user, freshness, job: { follow(try job($0)) }, failed: follow(failed))
        case .load(let needs, let next): .load(needs, follow(next))
        case .ask(let request, let next): .ask(request) { follow(next($0)) }
        }
    }
}

/// How up to date the tables in the database must be before a lookup runs.
package enum Freshness: Sendable {
    /// The tables may be a little behind the state in memory.
    case asTheyAre
    /// The tables must reflect all applied entries. While the disk is full, it is enough that they have the messages of
    /// these conversations.
    case messages(in: [ConversationID])
    case everything
}
