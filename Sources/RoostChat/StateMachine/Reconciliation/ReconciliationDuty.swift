package import RoostCore

/// After a restore or a recovery, partitions are of different ages. Each leader then takes every feature's
/// `reconciliation` to its end, and records that under the cluster's new id, after which the duty is idle. See
/// [0041](../../../docs/internals/decisions/0041-partitions-are-reconciled.md).
///
/// Every step can be repeated, so a new leader simply starts over.
package struct ReconciliationDuty: Duty {
    package enum Answer: Sendable {
        case proof(isGiven: Bool)
        /// `next` is nil if the read failed.
        case read(task: Int, next: [ReconciliationStep]?)
        case decided(task: Int, CommandResult)
        case woken(task: Int)
    }

    /// The work of one feature. It takes one step at a time, and waits for no other task.
    private struct Work {
        /// The last one is the next, or is being taken.
        var steps: [ReconciliationStep]
        var deferred: [ReconciliationStep] = []
        /// The proposals of the current step that have no answer yet.
        var unanswered: Int = 0
        var isRefused: Bool = false

        var isDone: Bool { steps.isEmpty && deferred.isEmpty }

        mutating func replaceStep(with next: [ReconciliationStep]) {
            _ = steps.popLast()
            steps += next.reversed()
        }
    }

    private enum Phase {
        case idle, proving, working
    }

    /// The pause after each read and each group of proposals, which leaves the node's time to messages.
    private static let pauseMilliseconds: Int = 2
    private static let retryMilliseconds: Int = 500
    /// The most steps that are planned in one turn.
    private static let plansAtOnce: Int = 64

    package private(set) var pace: DutyPace = .every(ticks: 1)
    private var phase: Phase = .idle
    private var tasks: [Work] = Features.all.compactMap { $0.reconciliation }.map { Work(steps: [$0]) }
    /// The time after which a call that changes several partitions has ended.
    private let settlingMilliseconds: Int
    private var generator: SeededGenerator

    package init(proposalTimeoutMilliseconds: Int, seed: UInt64) {
        settlingMilliseconds = 2 * proposalTimeoutMilliseconds
        generator = SeededGenerator(seed: seed)
    }

    package mutating func takeOver(from former: Self) { tasks = former.tasks }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .applied: break
        case .elected, .tick: beginOrEnd(state, into: &effects)
        case .answered(.proof(let isGiven)):
            phase = isGiven ? .working : .idle
            guard isGiven else { return }
            if state.limits.planted.contains(.reconciliationSkipped) { tasks = [] }
            for task in tasks.indices { takeStep(of: task, state, into: &effects) }
        case .answered(.woken(let task)): takeStep(of: task, state, into: &effects)
        case .answered(.read(let task, let next)):
            if let next { tasks[task].replaceStep(with: next) }
            effects.append(pause(task, hasFailed: next == nil))
        case .answered(.decided(let task, let result)): count(result, for: task, into: &effects)
        }
    }

    private mutating func beginOrEnd(_ state: PartitionState, into effects: inout Effects) {
        if state.isReconciled {
            pace = .never
        } else if phase == .idle {
            // The proof also waits until all that former leaders committed is applied.
            phase = .proving
            effects.append(.proveLeadership(then: .proof(isGiven: true), failed: .proof(isGiven: false)))
        } else if phase == .working, tasks.allSatisfy(\.isDone), state.footprintStage == .complete {
            effects.append(.append(Command(FootprintProgress(.reconciled, in: state.limits.cluster))))
        }
    }

    private mutating func takeStep(of task: Int, _ state: PartitionState, into effects: inout Effects) {
        for _ in 0..<Self.plansAtOnce {
            switch tasks[task].steps.last {
            case nil:
                guard !tasks[task].deferred.isEmpty else { return }
                tasks[task].steps = exchange(&tasks[task].deferred, with: [])
                return effects.append(.wake(afterMilliseconds: settlingMilliseconds, .woken(task: task)))
            case .plan(let plan)?: tasks[task].replaceStep(with: plan(state))
            case .later(let step)?:
                tasks[task].replaceStep(with: [])
                tasks[task].deferred.append(step)
            case .read(let read)?:
                let steps: ReadStep<Answer> = read(state).then { .answer(.read(task: task, next: $0)) }
                return effects.append(.read(steps, failed: .read(task: task, next: nil)))
            case .call(let request, let partition, let next)?:
                return effects.append(.call(request, to: partition) { .read(task: task, next: next($0)) })
            case .propose(let make, let next, _)?:
                let commands: [Command] = make(&generator)
                (tasks[task].unanswered, tasks[task].isRefused) = (commands.count, false)
                effects += commands.map { .decide($0) { .decided(task: task, $0) } }
                guard commands.isEmpty else { return }
                tasks[task].replaceStep(with: next)
            }
        }
        effects.append(pause(task, hasFailed: false))
    }

    private mutating func count(_ result: CommandResult, for task: Int, into effects: inout Effects) {
        tasks[task].unanswered -= 1
        if case .rejected = result { tasks[task].isRefused = true }
        guard tasks[task].unanswered == 0, case .propose(_, let next, let otherwise)? = tasks[task].steps.last else {
            return
        }
        if !tasks[task].isRefused {
            tasks[task].replaceStep(with: next)
        } else if let otherwise {
            tasks[task].replaceStep(with: [otherwise])
        }
        effects.append(pause(task, hasFailed: tasks[task].isRefused))
    }

    private func pause(_ task: Int, hasFailed: Bool) -> Effects.Element {
        .wake(afterMilliseconds: hasFailed ? Self.retryMilliseconds : Self.pauseMilliseconds, .woken(task: task))
    }
}

extension PlantedFaults {
    /// A restored or recovered cluster leaves its partitions as it finds them.
    package static let reconciliationSkipped = Self(bit: 90)
}
