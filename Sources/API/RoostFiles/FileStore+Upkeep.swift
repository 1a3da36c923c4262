internal import Logging
internal import NIOConcurrencyHelpers
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// One loop compares what this node has with what the partitions' leaders say it should have. That is all there is to
/// deleting, refilling, moving and scrubbing.
extension FileStore {
    private struct Job {
        var chore: FileChore
        var file: FileID
        var record: FileRecord?
        var partition: PartitionID
    }

    /// A round is cut short after so many nanoseconds, so that deletions do not wait for a long refill.
    private static let longestRound: UInt64 = 60_000_000_000

    func keepUp() async {
        async let checked: Void = checkBucket()
        while (try? await Task.sleep(for: .seconds(1))) != nil {
            let placement = await node.partitionPlacement()
            if !placement.holders.isEmpty { await round(placement) }
        }
        await checked
    }

    /// Only logs: messages must go on without the bucket.
    private func checkBucket() async {
        guard let bucket else { return }
        let check = await BucketCheck.run(bucket)
        guard check.severity != .ok, !Task.isCancelled else { return }
        logger.log(
            level: check.severity == .failure ? .error : .warning, "\(check.finding)",
            metadata: ["remedy": "\(check.remedy)"])
    }

    private func round(_ placement: PartitionPlacement) async {
        let surveys = state.withLockedValue {
            $0.agenda.begin(partitions: placement.holders.count, ring: placement.ringVersion, now: node.now())
        }
        var jobs: [Job] = []
        var undone: Set<PartitionID> = []
        for survey in surveys {
            // The leader of another history would have this node delete the files of its own.
            guard !placement.unconfirmed.contains(survey.partition) else {
                undone.insert(survey.partition)
                continue
            }
            do { jobs += try await self.jobs(of: survey, placement) } catch { undone.insert(survey.partition) }
        }
        let end = node.now() + Self.longestRound
        var failures: [String] = []
        var madeProgress = false
        for job in jobs.sorted(by: { $0.chore < $1.chore }) {
            guard node.now() < end, !Task.isCancelled else {
                undone.insert(job.partition)
                continue
            }
            do {
                try await perform(job, placement)
                madeProgress = madeProgress || job.chore != .forget
            } catch {
                undone.insert(job.partition)
                failures.append("\(job.chore) \(job.file): \((error as? Problem)?.detail ?? "\(error)")")
            }
        }
        if let first = failures.first, !Task.isCancelled {
            logger.warning(
                "\(failures.count) files are not where they belong; trying again", metadata: ["first": "\(first)"])
        }
        let (now, interval) = (node.now(), UInt64(node.configuration.features.files.sweepSeconds) * 1_000_000_000)
        state.withLockedValue { state in
            for survey in surveys {
                let isDone = !undone.contains(survey.partition)
                state.agenda.finish(survey, isDone: isDone, madeProgress: madeProgress, now: now, interval: interval)
            }
        }
    }

    /// The disk is listed before the leader is asked. A record is committed before any copy is made, so a copy without
    /// one can only be of a removed file.
    private func jobs(of survey: FileAgenda.Survey, _ placement: PartitionPlacement) async throws -> [Job] {
        let partition = survey.partition
        var copies = try await copies(of: survey)
        let days = node.configuration.durability.scrubDays
        let role = FileChore.Role(
            isHolder: placement.holders[Int(partition.value)].contains(node.nodeID),
            forgets: placement.led.contains(partition) && (bucket == nil || !placement.isRehearsal),
            usesBucket: bucket != nil && !placement.isRehearsal,
            scrubsBefore: days == 0 ? .min : Int(node.wall() / 1_000_000) - days * 86_400)
        guard role.isHolder && !role.usesBucket || role.forgets || !copies.isEmpty else { return [] }

        let damaged = state.withLockedValue { $0.damaged }
        var jobs: [Job] = []
        func plan(_ file: FileID, _ record: FileRecord?) {
            let copy = copies.removeValue(forKey: file)
            jobs += FileChore.all(for: record, copy: copy, isDamaged: damaged.contains(file), as: role)
                .map { Job(chore: $0, file: file, record: record, partition: partition) }
        }
        var page: [FileRecord] = []
        repeat {
            try Task.checkCancellation()
            page = try await node.ask(FilesRead(after: page.last?.id, among: survey.files ?? []), of: partition)
            for record in page { plan(record.id, record) }
        } while survey.files == nil && page.count == FilesRead.limit
        for file in copies.keys.sorted() { plan(file, nil) }
        let missing = jobs.count { $0.chore == .fetch }
        state.withLockedValue { $0.agenda.found(missing: missing, by: survey) }
        return jobs
    }

    private func copies(of survey: FileAgenda.Survey) async throws -> [FileID: FileDirectory.Copy] {
        var copies: [FileID: FileDirectory.Copy] = [:]
        let files = if let files = survey.files { files } else { try await directory.files(in: survey.partition) }
        for file in files { copies[file] = try await directory.copy(of: file) }
        if survey.files == nil {
            let bytes = copies.values.reduce(0) { $0 + $1.size }
            state.withLockedValue { $0.counts.diskBytes[survey.partition] = bytes }
        }
        return copies
    }

    private func perform(_ job: Job, _ placement: PartitionPlacement) async throws {
        switch (job.chore, job.record) {
        case (.delete, _), (_, nil): try await deleteCopy(of: job.file)
        case (.forget, let record?):
            try await bucket?.delete(record.id)
            if record.chargedUntil <= node.wall() { try await node.apply(FileCommand(record.id, .forget)) }
        case (.fetch, let record?):
            if await holds(record) { return }
            let outcome = await fetch(record, from: nil, for: FilePace.upkeep)?.value
            if outcome == .diskFull { throw Disk.Failure.full }
            if outcome != .held, directory.isWriteHung { throw DiskQueue.hung }
            if outcome != .held { throw Self.noCopy }
        case (.handOver, let record?): try await handOver(record, placement)
        case (.scrub, let record?):
            for number in 0..<FileDirectory.blocks(in: Int(record.size)) {
                try await pace.wait(toMove: FileDirectory.blockSize, for: FilePace.upkeep)
                guard await ownBlock(number, of: record.id) != nil else { return }
            }
            try await directory.markChecked(record.id)
            state.withLockedValue { $0.counts.scrubbed += 1 }
        }
    }

    private func handOver(_ record: FileRecord, _ placement: PartitionPlacement) async throws {
        if let bucket, !placement.isRehearsal {
            if try await bucket.get(0..<1, of: record.id) == nil {
                try await move(record, to: bucket, for: FilePace.upkeep)
            }
        } else {
            for holder in placement.holders(of: record.id) {
                let outcome = try await awaitCopy(of: record, at: holder)
                guard outcome == .held else { throw Problem.unavailable("\(holder) has no copy yet (\(outcome))") }
            }
            // By a newer ring, those nodes might be relying on this copy in turn.
            guard try await node.ask(RingRead())?.version == placement.ringVersion else {
                throw Problem.unavailable("the ring has changed")
            }
        }
        try await deleteCopy(of: record.id)
    }

    private func deleteCopy(of file: FileID) async throws {
        try await directory.delete(file)
        state.withLockedValue { _ = $0.damaged.remove(file) }
    }
}
