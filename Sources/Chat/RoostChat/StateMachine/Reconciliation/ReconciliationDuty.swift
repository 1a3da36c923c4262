package import RoostCore

/// A background job of a partition's leader that brings the partition into agreement with the others.
///
/// After a restore or a recovery, partitions are of different ages. Each leader then runs every feature's
/// `reconciliation` steps to their end, and records in the log that it has done so for the cluster's new id. After that
/// the duty is idle. See docs/internals/decisions/0041-partitions-are-reconciled.md.
///
/// Every step can be repeated, so a new leader simply starts over.
package struct ReconciliationDuty: Duty {
    package enum Answer: Sendable {
        case proof(isGiven: Bool)
        case step(task: Int, StepRunner.Answer)
    }

    private enum Phase {
        case idle, proving, working
    }

    package private(set) var pace: DutyPace = .every(ticks: 1)
    private var phase: Phase = .idle
    /// One runner for each feature's steps. No runner waits for another.
    private var tasks: [StepRunner]
    private var generator: SeededGenerator

    package init(proposalTimeoutMilliseconds: Int, seed: UInt64) {
        tasks = Features.all.compactMap { $0.reconciliation }.map {
            StepRunner($0, settlingMilliseconds: 2 * proposalTimeoutMilliseconds)
        }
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
            for task in tasks.indices { effects += pass(.woken, to: task, state) }
        case .answered(.step(let task, let answer)): effects += pass(answer, to: task, state)
        }
    }

    private mutating func pass(_ answer: StepRunner.Answer, to task: Int, _ state: PartitionState) -> Effects {
        tasks[task].receive(answer, state, using: &generator) { .step(task: task, $0) }
    }

    private mutating func beginOrEnd(_ state: PartitionState, into effects: inout Effects) {
        if state.isReconciled {
            pace = .never
        } else if phase == .idle {
            // Proving leadership also waits until everything that former leaders committed is applied.
            phase = .proving
            effects.append(.proveLeadership(then: .proof(isGiven: true), failed: .proof(isGiven: false)))
        } else if phase == .working, tasks.allSatisfy(\.isDone), state.footprintStage == .complete {
            effects.append(.append(Command(FootprintProgress(.reconciled, in: state.limits.cluster))))
        }
    }
}

extension PlantedFaults {
    /// A restored or recovered cluster leaves its partitions as it finds them.
    package static let reconciliationSkipped = Self(bit: 90)
}
