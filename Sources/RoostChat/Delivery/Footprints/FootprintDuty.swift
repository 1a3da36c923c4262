package import RoostCore
internal import RoostModel

package protocol FootprintStore {
    /// The users of the next `limit` memberships above `user`, current or former. Ascending, with repetitions.
    func members(partition: PartitionID, after user: UserID?, limit: Int) throws(StoreError) -> [UserID]
}

/// Takes a partition through the stages of `FootprintStage`, and is idle from then on. Partition 0 finds out when all
/// are swept, and the others ask it. Every step can be repeated, so a new leader simply starts over.
package struct FootprintDuty: Duty {
    package enum Answer: Sendable {
        case page([UserID])
        case noted
        case stage(FootprintStage, of: PartitionID)
        case failed
    }

    private static let membershipsAPage = 2_048
    /// After a page, in nanoseconds for each partition: together they note 8,192 memberships a second.
    private static let pagePause: UInt64 = 250_000_000
    private static let retryPause: UInt64 = 300_000_000

    package private(set) var pace = DutyPace.every(ticks: 1)
    /// The sweep has covered the users up to this one, and the page that is being noted ends with that one.
    private var place: UserID?
    private var pageEnd: UserID?
    private var isSwept = false
    /// The partitions that are known to be swept.
    private var swept = PartitionSet()
    private var unanswered = 0
    /// Of the page that is being noted. It does not reach 0 if one fails.
    private var notesLeft = 0
    /// On the node's clock.
    private var notBefore: UInt64 = 0

    package init() {}

    package mutating func takeOver(from former: Self) { (place, isSwept) = (former.place, former.isSwept) }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .tick: if unanswered == 0, now.monotonic >= notBefore { takeStep(state, into: &effects) }
        case .answered(let answer):
            unanswered -= 1
            take(answer, state, now: now.monotonic, into: &effects)
        }
    }

    private mutating func takeStep(_ state: PartitionState, into effects: inout Effects) {
        switch state.footprintStage {
        case .unknown: effects.append(raise(to: .noting, state))
        case .noting where isSwept || state.limits.planted.contains(.footprintsNotSwept):
            effects.append(raise(to: .swept, state))
        case .noting:
            unanswered = 1
            effects.append(readPage(of: state.partition, asOf: state.appliedIndex))
        case .swept:
            swept[state.partition] = true
            let others = state.limits.allPartitions.filter { !swept[$0] }
            guard !others.isEmpty else { return effects.append(raise(to: .complete, state)) }
            for other in state.partition == 0 ? others : [0] {
                unanswered += 1
                effects.append(.ask(FootprintStageRead(), of: other) { .stage((try? $0.get()) ?? .unknown, of: other) })
            }
        case .complete, .reconciled: pace = .never
        }
    }

    private mutating func take(_ answer: Answer, _ state: PartitionState, now: UInt64, into effects: inout Effects) {
        switch answer {
        case .page(let users):
            pageEnd = users.count < Self.membershipsAPage ? nil : users.last
            let notes = NoteFootprintsCommand.all(state.partition, for: users, among: state.limits.partitions)
            (unanswered, notesLeft) = (notes.count, notes.count)
            effects += notes.map { .decide(Command($0)) { $0 == .done ? .noted : .failed } }
            isSwept = notes.isEmpty
        case .noted:
            notesLeft -= 1
            guard notesLeft == 0 else { return }
            (place, isSwept) = (pageEnd, pageEnd == nil)
            if !isSwept { notBefore = now + Self.pagePause * UInt64(state.limits.partitions) }
        case .stage(.complete, _): swept = PartitionSet(count: state.limits.partitions)
        case .stage(.swept, let other) where state.partition == 0: swept[other] = true
        case .stage, .failed: notBefore = now + Self.retryPause
        }
    }

    /// Only this leader may append `.noting`, because another might not know yet that it must note.
    private func raise(to stage: FootprintStage, _ state: PartitionState) -> Effects.Element {
        .append(Command(FootprintProgress(stage, in: state.limits.cluster)))
    }

    private func readPage(of partition: PartitionID, asOf index: UInt64) -> Effects.Element {
        .lookUp(.everything, failed: .failed) { [place] store in
            // While the disk is full, the tables may lag.
            guard try store.appliedIndex(partition) >= index else { return .failed }
            return .page(try store.members(partition: partition, after: place, limit: Self.membershipsAPage))
        }
    }
}
