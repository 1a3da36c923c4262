internal import RoostModel
internal import RoostProtocol

/// Walks through the partition's files, in search of those that nobody needs any more. A review of a file releases the
/// uses whose message is gone or never came, and with the last of them the file.
package struct FileDuty: Duty {
    package enum Answer: Sendable {
        /// Of a file that a deleted message named. Empty if it is gone, or its partition did not answer.
        case records([FileRecord])
        /// Asked at `time` or later.
        case inquired(UseInquiry, time: Int64, isOfSweep: Bool)
        case released
    }

    /// In one step of a sweep.
    private static let filesAStep = 8
    /// After this many files that are still needed, a sweep rests as it does at its end. That bounds what old files cost.
    private static let filesBetweenRests: Int = 256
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
    private var filesSinceRest: Int = 0

    package init(unusedSeconds: Int, sweepSeconds: Int) {
        patience = Int64(unusedSeconds) * 1_000_000
        rest = UInt64(sweepSeconds) * 1_000_000_000
    }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool {
        output.committed.indices.contains { output.committed[$0].message.change?.kind == .delete }
            || output.profiles.contains(where: \.isDeleted)
    }

    package mutating func takeOver(from former: Self) {
        (last, restsUntil, filesSinceRest) = (former.last, former.restsUntil, former.filesSinceRest)
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied(let output):
            // A deletion names the files of its message, so that they need not wait for the sweep. If this is lost, the
            // next sweep finds out.
            for event in output.committed where event.message.change?.kind == .delete {
                effects += event.message.usedFiles.map {
                    .ask(FilesRead(among: [$0])) { .records((try? $0.get()) ?? []) }
                }
            }
            for person in output.profiles where person.isDeleted {
                let photos = state.files.rows.filter { $0.uses.contains { AvatarOwner($0) == .user(person.user) } }
                review(photos, isOfSweep: false, state, now: now, into: &effects)
            }
        case .tick:
            guard pending == 0, restsUntil <= now.monotonic else { return }
            let records = state.files.page(after: last, limit: Self.filesAStep)
            last = records.last?.id
            filesSinceRest += records.count
            if records.isEmpty || filesSinceRest >= Self.filesBetweenRests {
                restsUntil = now.monotonic + rest
                filesSinceRest = 0
            }
            review(records, isOfSweep: true, state, now: now, into: &effects)
        case .answered(.records(let records)): review(records, isOfSweep: false, state, now: now, into: &effects)
        case .answered(.inquired(let inquiry, let time, let isOfSweep)):
            if let command = release(after: inquiry, at: time, state) {
                if isOfSweep { filesSinceRest -= 1 }
                effects.append(.propose(Command(command), then: isOfSweep ? .released : nil))
            } else if isOfSweep {
                pending -= 1
            }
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
            let steps = inquiry.completed().then { .answer(Answer.inquired($0, time: now, isOfSweep: isOfSweep)) }
            effects.append(.read(steps, failed: nil))
        }
    }

    private func release(after inquiry: UseInquiry, at now: Int64, _ state: PartitionState) -> FileCommand? {
        let isUnused = inquiry.record.uses.isEmpty && inquiry.record.createdAt < now - patience
        let lastChance =
            state.limits.planted.contains(.unsentFilesReleased) ? now : now - max(patience, Self.longestSend)
        let ended = inquiry.found.filter {
            $0.standing == .gone || $0.standing == .unsent && $0.use.claimedAt < lastChance
        }
        return isUnused || !ended.isEmpty ? FileCommand(inquiry.record.id, .release(ended.map(\.use))) : nil
    }
}
