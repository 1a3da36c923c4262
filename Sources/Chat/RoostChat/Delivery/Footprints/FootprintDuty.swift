package import RoostCore
internal import RoostModel

/// The database lookup with which `FootprintDuty` goes through a partition's memberships.
package protocol FootprintStore {
    /// Returns the users of the next `limit` current or former memberships after `user`, in ascending order. A user
    /// appears once for each membership.
    func members(partition: PartitionID, after user: UserID?, limit: Int) throws(StoreError) -> [UserID]
}

/// A leader's background job that adds its partition to the footprints of all existing members. A user's footprint is
/// the set of partitions in which they have conversations.
///
/// The job raises the partition's `FootprintStage` to `noting`, sweeps through the memberships page by page, and raises
/// the stage to `swept`. Partition 0 finds out when all partitions are swept, and the others ask partition 0. The stage
/// then becomes `complete`, and the job is idle. Every step can be repeated, so a new leader simply starts over.
package struct FootprintDuty: Duty {
    package enum Answer: Sendable {
        case page([UserID])
        case noted
        case stage(FootprintStage, of: PartitionID)
        case failed
    }

    private static let membershipsAPage = 2_048
    /// The pause after each page, in nanoseconds. It is multiplied by the number of partitions, so that all of them
    /// together record 8,192 memberships a second.
    private static let pagePause: UInt64 = 250_000_000
    private static let retryPause: UInt64 = 300_000_000

    package private(set) var pace = DutyPace.every(ticks: 1)
    /// The last user whom the sweep has covered.
    private var place: UserID?
    /// The last user of the page that is being recorded, or nil if that page is the final one.
    private var pageEnd: UserID?
    private var isSwept = false
    /// The partitions that are known to be swept.
    private var swept = PartitionSet()
    private var pendingResults = 0
    /// How many commands for the current page have yet to succeed. The count does not reach 0 if one of them fails.
    private var notesLeft = 0
    /// The earliest time for the next step, in nanoseconds on the node's clock.
    private var notBefore: UInt64 = 0

    package init() {}

    package mutating func takeOver(from former: Self) {
        place = former.place
        isSwept = former.isSwept
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .tick: if pendingResults == 0, now.monotonic >= notBefore { takeStep(state, into: &effects) }
        case .answered(let result):
            pendingResults -= 1
            take(result, state, now: now.monotonic, into: &effects)
        }
    }

    private mutating func takeStep(_ state: PartitionState, into effects: inout Effects) {
        switch state.footprintStage {
        case .unknown: effects.append(raise(to: .noting, state))
        case .noting where isSwept || state.limits.planted.contains(.footprintsNotSwept):
            effects.append(raise(to: .swept, state))
        case .noting:
            pendingResults = 1
            effects.append(readPage(of: state.partition, asOf: state.appliedIndex))
        case .swept:
            swept[state.partition] = true
            let others = state.limits.allPartitions.filter { !swept[$0] }
            guard !others.isEmpty else { return effects.append(raise(to: .complete, state)) }
            for other in state.partition == 0 ? others : [0] {
                pendingResults += 1
                effects.append(.ask(FootprintStageRead(), of: other) { .stage((try? $0.get()) ?? .unknown, of: other) })
            }
        case .complete, .reconciled: pace = .never
        }
    }

    private mutating func take(_ result: Answer, _ state: PartitionState, now: UInt64, into effects: inout Effects) {
        switch result {
        case .page(let users):
            pageEnd = users.count < Self.membershipsAPage ? nil : users.last
            let notes = NoteFootprintsCommand.all(state.partition, for: users, among: state.limits.partitions)
            pendingResults = notes.count
            notesLeft = notes.count
            effects += notes.map { .decide(Command($0)) { $0 == .done ? .noted : .failed } }
            isSwept = notes.isEmpty
        case .noted:
            notesLeft -= 1
            guard notesLeft == 0 else { return }
            place = pageEnd
            isSwept = pageEnd == nil
            if !isSwept { notBefore = now + Self.pagePause * UInt64(state.limits.partitions) }
        case .stage(.complete, _): swept = PartitionSet(count: state.limits.partitions)
        case .stage(.swept, let other) where state.partition == 0: swept[other] = true
        case .stage, .failed: notBefore = now + Self.retryPause
        }
    }

    /// Returns the effect that raises the stage. It appends to this leader's own log, because `.noting` must not be
    /// appended by another leader, which might not know yet that it must record new members in their footprints.
    private func raise(to stage: FootprintStage, _ state: PartitionState) -> Effects.Element {
        .append(Command(FootprintProgress(stage, in: state.limits.cluster)))
    }

    private func readPage(of partition: PartitionID, asOf index: UInt64) -> Effects.Element {
        .lookUp(.everything, failed: .failed) { [place] store in
            // While the disk is full, the tables may lag behind the log and lack some memberships.
            guard try store.appliedIndex(partition) >= index else { return .failed }
            return .page(try store.members(partition: partition, after: place, limit: Self.membershipsAPage))
        }
    }
}
