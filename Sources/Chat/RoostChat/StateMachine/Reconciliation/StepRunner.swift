internal import RoostCore

/// Runs `ReconciliationStep`s one at a time, and repeats those that fail. It works for a duty, which is a background
/// job of a partition's leader.
package struct StepRunner: Sendable {
    /// The result of something that the runner has asked for.
    package enum Answer: Sendable {
        /// A read has ended. `next` has the steps to take next, or is nil if the read failed.
        case read(next: [ReconciliationStep]?)
        case decided(CommandResult)
        /// A pause has ended. The duty also passes this to start the runner, and to make it repeat its current step
        /// after a change of Raft's term.
        case woken
    }

    /// The pause after each read and each group of proposals, which leaves the node time for users' messages.
    private static let pauseMilliseconds: Int = 2
    private static let retryMilliseconds: Int = 500
    /// The most steps that are planned without a pause.
    private static let plansAtOnce: Int = 64

    /// A stack of the remaining steps. The last element is the next step, or the one that is being taken.
    private var steps: [ReconciliationStep]
    private var deferred: [ReconciliationStep] = []
    /// A `later` step waits this long, so that all calls which change several partitions have ended.
    private let settlingMilliseconds: Int
    /// How many proposals of the current step have no result yet.
    private var unanswered: Int = 0
    private var rejections: Set<Rejection> = []

    init(_ first: ReconciliationStep, settlingMilliseconds: Int) {
        steps = [first]
        self.settlingMilliseconds = settlingMilliseconds
    }

    var isDone: Bool { steps.isEmpty && deferred.isEmpty }

    /// Handles a result, and returns what the duty must do next.
    /// - Parameter wrap: converts a result of the runner into the duty's own type of result.
    mutating func receive<Wrapped>(
        _ answer: Answer, _ state: PartitionState, using generator: inout SeededGenerator,
        wrap: @escaping @Sendable (Answer) -> Wrapped
    ) -> [DutyEffect<Wrapped, Never>] {
        switch answer {
        case .woken: return takeStep(state, using: &generator, wrap: wrap)
        case .read(let next):
            if let next { replaceStep(with: next) }
            return [Self.pause(hasFailed: next == nil, then: wrap(.woken))]
        case .decided(let result):
            unanswered -= 1
            if case .rejected(let rejection) = result { rejections.insert(rejection) }
            guard unanswered == 0, case .propose(_, let next, let otherwise)? = steps.last else { return [] }
            if rejections.isEmpty {
                replaceStep(with: next)
            } else if let otherwise, rejections != [.unavailable] {
                replaceStep(with: [otherwise])
            }
            return [Self.pause(hasFailed: !rejections.isEmpty, then: wrap(.woken))]
        }
    }

    private mutating func takeStep<Wrapped>(
        _ state: PartitionState, using generator: inout SeededGenerator, wrap: @escaping @Sendable (Answer) -> Wrapped
    ) -> [DutyEffect<Wrapped, Never>] {
        for _ in 0..<Self.plansAtOnce {
            switch steps.last {
            case nil:
                guard !deferred.isEmpty else { return [] }
                steps = exchange(&deferred, with: [])
                return [.wake(afterMilliseconds: settlingMilliseconds, wrap(.woken))]
            case .plan(let plan)?: replaceStep(with: plan(state))
            case .later(let step)?:
                replaceStep(with: [])
                deferred.append(step)
            case .read(let read)?:
                return [.read(read(state).then { .answer(wrap(.read(next: $0))) }, failed: wrap(.read(next: nil)))]
            case .call(let request, let partition, let next)?:
                return [.call(request, to: partition) { wrap(.read(next: next($0))) }]
            case .propose(let make, let next, _)?:
                let commands = make(&generator)
                unanswered = commands.count
                rejections = []
                guard commands.isEmpty else { return commands.map { .decide($0) { wrap(.decided($0)) } } }
                replaceStep(with: next)
            }
        }
        return [Self.pause(hasFailed: false, then: wrap(.woken))]
    }

    private mutating func replaceStep(with next: [ReconciliationStep]) {
        _ = steps.popLast()
        steps += next.reversed()
    }

    private static func pause<Wrapped>(hasFailed: Bool, then answer: Wrapped) -> DutyEffect<Wrapped, Never> {
        .wake(afterMilliseconds: hasFailed ? retryMilliseconds : pauseMilliseconds, answer)
    }
}
