package import RoostModel

/// What a read has come to: its end, or something that the replica must fetch before it can go on.
package enum ReadStep<Answer: Sendable>: Sendable {
    package typealias Next = @Sendable (ReplicaView) -> ReadStep

    case answer(Answer)
    case refuse(Rejection)
    /// Leadership was lost since the proof.
    case notLeader
    /// Runs `job` on a reader thread, in the user's turn.
    case lookUp(for: UserID?, Freshness, job: @Sendable (any ChatStore) throws -> Next, failed: Next)
    /// Brings rows into the state's cache.
    case load(StateNeeds, Next)
    /// Asks another partition.
    case ask(ReadRequest, @Sendable (ReadAnswer) -> Next)

    init(_ result: Result<Answer, Rejection>) {
        switch result {
        case .success(let answer): self = .answer(answer)
        case .failure(let rejection): self = .refuse(rejection)
        }
    }

    /// - Parameter user: whom it is for; nil for an operator.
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

    /// Answers what `job` finds.
    static func lookUp(
        for user: UserID?, _ freshness: Freshness, otherwise: ReadStep = .refuse(.unavailable),
        _ job: @escaping @Sendable (any ChatStore) throws -> Answer
    ) -> ReadStep {
        lookUp(for: user, freshness, otherwise: otherwise, job) { answer, _ in .answer(answer) }
    }

    /// Goes on with the answer.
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

/// What the tables must have caught up with before a lookup runs.
package enum Freshness: Sendable {
    /// They may be a little behind the state.
    case asTheyAre
    /// All that is applied. While the disk is full, it is enough that they have these conversations' messages.
    case messages(in: [ConversationID])
    case everything
}
