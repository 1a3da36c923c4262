internal import RoostModel
internal import RoostProtocol

/// A leader's background job that sweeps through the partition's files, in search of those that nobody needs any more.
///
/// A file's record lists its *uses*, which are the messages that attach the file. Reviewing a file releases the uses
/// whose message is gone or never arrived. The file is removed with its last use.
package struct FileDuty: Duty {
    package enum Answer: Sendable {
        /// The record of a file that a deleted message had attached. The list is empty if the file is gone, or its
        /// partition did not respond.
        case records([FileRecord])
        /// What has become of a file's messages. Their partitions were asked at `time` or later.
        case inquired(UseInquiry, time: Int64, isOfSweep: Bool)
        case released
    }

    /// The most files that one step of a sweep reviews.
    private static let filesAStep = 8
    /// After this many files that are still needed, a sweep rests for as long as it does at its end. That bounds the
    /// work that old files cause.
    private static let filesBetweenRests: Int = 256
    /// How long a message may be on its way before it counts as lost, in microseconds. It is far more than
    /// `proposal_timeout_ms` can be.
    private static let longestSend: Int64 = 3_600_000_000

    /// How long a file may stay unsent, in microseconds.
    private let maxUnsentTime: Int64
    /// The rest between two sweeps, in nanoseconds.
    private let rest: UInt64
    private var last: FileID?
    /// How many reviews of the sweep's current step have not ended.
    private var pending = 0
    private var restsUntil: UInt64 = 0
    private var filesSinceRest: Int = 0

    package init(unusedSeconds: Int, sweepSeconds: Int) {
        maxUnsentTime = Int64(unusedSeconds) * 1_000_000
        rest = UInt64(sweepSeconds) * 1_000_000_000
    }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool {
        output.committed.indices.contains { output.committed[$0].message.change?.kind == .delete }
            || !output.deletedAccounts.isEmpty
    }

    package mutating func takeOver(from former: Self) {
        last = former.last
        restsUntil = former.restsUntil
        filesSinceRest = former.filesSinceRest
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied(let output):
            // A deletion names the files of its message, so that they need not wait for the sweep. If their review is
            // lost, the next sweep catches up on it.
            for event in output.committed where event.message.change?.kind == .delete {
                effects += event.message.usedFiles.map {
                    .ask(FilesRead(among: [$0])) { .records((try? $0.get()) ?? []) }
                }
            }
            for user in output.deletedAccounts {
                let photos = state.files.rows.filter { $0.uses.contains { AvatarOwner($0) == .user(user) } }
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
        let isUnused = inquiry.record.uses.isEmpty && inquiry.record.createdAt < now - maxUnsentTime
        let lastChance =
            state.limits.planted.contains(.unsentFilesReleased) ? now : now - max(maxUnsentTime, Self.longestSend)
        let ended = inquiry.found.filter {
            $0.standing == .gone || $0.standing == .unsent && $0.use.claimedAt < lastChance
        }
        return isUnused || !ended.isEmpty ? FileCommand(inquiry.record.id, .release(ended.map(\.use))) : nil
    }
}
