internal import RoostModel

/// Walks through the partition's files, in search of those that nobody needs any more. A review of a file releases the
/// uses whose message is gone or never came, and with the last of them the file.
package struct FileDuty: Duty {
    package struct Review: Sendable {
        fileprivate var inquiry: UseInquiry
        fileprivate let began: Int64
        fileprivate let isOfSweep: Bool
    }

    package enum Answer: Sendable {
        /// Of a file that a deleted message named. Empty if it is gone, or its partition did not answer.
        case records([FileRecord])
        case asked(Review)
        case released
    }

    package typealias Errand = Never

    /// In one step of a sweep.
    private static let filesAStep = 8
    /// Microseconds. Far more than `proposal_timeout_ms` can be.
    private static let longestSend: Int64 = 3_600_000_000

    /// How long a file may stay unsent, in microseconds.
    private let patience: Int64
    /// Between two sweeps, in nanoseconds.
    private let rest: UInt64
    private var last: FileID?
    /// Reviews of this step that have not ended.
    private var pending = 0
    private var restsUntil: UInt64 = 0

    package var pace: DutyPace { .everySecond }

    package init(unusedSeconds: Int, sweepSeconds: Int) {
        patience = Int64(unusedSeconds) * 1_000_000
        rest = UInt64(sweepSeconds) * 1_000_000_000
    }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool {
        output.committed.indices.contains { output.committed[$0].message.change?.kind == .delete }
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied(let output):
            // A deletion names the files of its message, so that they need not wait for the sweep. If this is lost, the
            // next sweep finds out.
            for event in output.committed where event.message.change?.kind == .delete {
                effects += event.message.attachments.map {
                    .ask(FilesRead(among: [$0.file])) { .records((try? $0.get()) ?? []) }
                }
            }
        case .tick:
            guard pending == 0, restsUntil <= now.monotonic else { return }
            let records = state.files.page(after: last, limit: Self.filesAStep)
            last = records.last?.id
            if records.isEmpty { restsUntil = now.monotonic + rest }
            review(records, isOfSweep: true, state, now: now, into: &effects)
        case .answered(.records(let records)): review(records, isOfSweep: false, state, now: now, into: &effects)
        case .answered(.asked(let review)): advance(review, state, into: &effects)
        case .answered(.released): pending -= 1
        }
    }

    private mutating func review(
        _ records: [FileRecord], isOfSweep: Bool, _ state: PartitionState, now: DutyTime, into effects: inout Effects
    ) {
        guard let now = now.removal else { return }
        for record in records where record.stage != .removed {
            if isOfSweep { pending += 1 }
            let inquiry = UseInquiry(record, for: nil, partitions: state.limits.partitions)
            advance(Review(inquiry: inquiry, began: now, isOfSweep: isOfSweep), state, into: &effects)
        }
    }

    private mutating func advance(_ review: Review, _ state: PartitionState, into effects: inout Effects) {
        if let read = review.inquiry.question {
            return effects.append(
                .ask(read) { answer in
                    var review = review
                    review.inquiry = review.inquiry.answered(answer)
                    return .asked(review)
                })
        }
        let (record, now) = (review.inquiry.record, review.began)
        let isUnused = record.uses.isEmpty && record.createdAt < now - patience
        let lastChance =
            state.limits.planted.contains(.unsentFilesReleased) ? now : now - max(patience, Self.longestSend)
        let ended = review.inquiry.found.filter {
            $0.standing == .gone || $0.standing == .unsent && $0.use.claimedAt < lastChance
        }
        if isUnused || !ended.isEmpty {
            let command = FileCommand(record.id, .release(ended.map(\.use)))
            effects.append(.propose(Command(command), then: review.isOfSweep ? .released : nil))
        } else if review.isOfSweep {
            pending -= 1
        }
    }
}
