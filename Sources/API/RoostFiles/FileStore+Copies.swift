internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// Copies between nodes. They are always pulled, one block at a time, so the log never waits behind much on a link.
extension FileStore {
    private static let maxFailures = 1_024
    /// For one question to another node.
    private static let patienceMilliseconds = 3_000
    /// On their way from one node, for all transfers together. The log shares their connection.
    private static let blocksPerLink = 2

    /// Returns once a majority of the file's holders has synced a copy. The others go on fetching theirs.
    ///
    /// A majority of the partition's voters will do too, as it does for the message. They differ from the holders while
    /// replicas move, and after `roost recover` or `roost restore`, when one node may be the only voter.
    func replicate(_ record: FileRecord) async throws {
        let holders = await node.partitionPlacement().holders(of: record.id)
        var outcome = try await awaitMajority(of: holders, with: record)
        if outcome != .held {
            let partition = PartitionID(of: record.id.uuid, count: node.configuration.partitions)
            let voters = try await node.ask(VotersRead(), of: partition)
            if Set(voters) != Set(holders) { outcome = try await awaitMajority(of: voters, with: record) }
        }
        if outcome == .diskFull { throw Disk.Failure.full }
        guard outcome == .held else {
            throw Problem.unavailable("the file did not reach a majority of its replicas; upload it again")
        }
    }

    private func awaitMajority(of nodes: [NodeID], with record: FileRecord) async throws -> FileCopyRead.Progress {
        try await withThrowingTaskGroup(of: FileCopyRead.Progress.self, returning: FileCopyRead.Progress.self) {
            group in
            for other in nodes { group.addTask { try await self.awaitCopy(of: record, at: other) } }
            var outcomes: [FileCopyRead.Progress] = []
            for try await outcome in group {
                outcomes.append(outcome)
                guard outcomes.count(where: { $0 == .held }) > nodes.count / 2 else { continue }
                group.cancelAll()
                return .held
            }
            return outcomes.contains(.diskFull) ? .diskFull : .failed
        }
    }

    /// Polls, because a call that stays unanswered makes the node repeat all calls of its partition.
    func awaitCopy(of record: FileRecord, at holder: NodeID) async throws -> FileCopyRead.Progress {
        var pause = 10
        while true {
            let progress = await ask(FileCopyRead(record, from: node.nodeID), at: holder) ?? .failed
            guard progress == .fetching else { return progress }
            try await Task.sleep(for: .milliseconds(pause))
            pause = min(500, pause * 3 / 2)
        }
    }

    /// The other end of `awaitCopy`.
    func progress(of record: FileRecord, from source: NodeID) async -> FileCopyRead.Progress {
        if state.withLockedValue({ $0.fetches[record.id] != nil }) { return .fetching }
        if await holds(record) { return .held }
        if let failure = state.withLockedValue({ $0.failures.removeValue(forKey: record.id) }) { return failure }
        _ = fetch(record, from: source, for: record.owner)
        return .fetching
    }

    /// A copy has its name a moment before that is synced, so this counts only while no fetch is under way.
    func holds(_ record: FileRecord) async -> Bool {
        guard let copy = try? await directory.copy(of: record.id), copy.size == record.size else { return false }
        return state.withLockedValue { !$0.damaged.contains(record.id) && $0.fetches[record.id] == nil }
            && !directory.isWriteHung
    }

    /// Starts a fetch, or returns the one under way. Nil if the user has too many.
    func fetch(_ record: FileRecord, from source: NodeID?, for user: UserID) -> Task<FileCopyRead.Progress, Never>? {
        state.withLockedValue { state in
            if state.fetches[record.id] == nil, state.upkeep != nil, state.fetchSlots.take(1, for: user) {
                state.fetches[record.id] = Task(priority: .background) {
                    let outcome = await self.pull(record, from: source, for: user)
                    self.fetchEnded(record.id, outcome, for: user, isAwaited: source != nil)
                    return outcome
                }
            }
            return state.fetches[record.id]
        }
    }

    private func fetchEnded(_ file: FileID, _ outcome: FileCopyRead.Progress, for user: UserID, isAwaited: Bool) {
        state.withLockedValue { state in
            state.fetches[file] = nil
            state.fetchSlots.giveBack(1, of: user)
            if state.failures.count >= Self.maxFailures { state.failures.removeAll() }
            state.failures[file] = outcome != .held && isAwaited ? outcome : nil
            if outcome == .held { state.counts.fetched += 1 }
            if outcome == .diskFull { state.counts.refusedAsFull += 1 }
        }
        // It may have been removed in the meantime.
        if outcome == .held { changed(file) }
    }

    private func pull(_ record: FileRecord, from source: NodeID?, for user: UserID) async -> FileCopyRead.Progress {
        do {
            try await writeCopy(of: record, for: user) { number in
                try await block(number, of: record.id, preferring: source)
            } accept: { digest in
                guard digest == record.digest else { throw Disk.Failure.damaged }
            }
            return .held
        } catch Disk.Failure.full {
            return .diskFull
        } catch {
            logger.log(
                level: error is Disk.Failure ? .warning : .debug, "file \(record.id): no copy: \(error)")
            return .failed
        }
    }

    /// From this node's disk, or from the first node that has it intact.
    func block(_ number: Int, of file: FileID, preferring source: NodeID? = nil) async throws -> ByteBuffer {
        if let bytes = await ownBlock(number, of: file) { return bytes }
        try Task.checkCancellation()
        let placement = await node.partitionPlacement()
        var asked: Set = [node.nodeID]
        for other in [source ?? node.nodeID] + placement.holders(of: file) + placement.peers
        where asked.insert(other).inserted {
            if let bytes = try await block(number, of: file, at: other) { return bytes }
        }
        throw Self.noCopy
    }

    private func block(_ number: Int, of file: FileID, at other: NodeID) async throws -> ByteBuffer? {
        let link = state.withLockedValue { state in
            let link = state.links[other] ?? CallGate(atOnce: Self.blocksPerLink, share: 512)
            state.links[other] = link
            return link
        }
        let deadline = node.now() + UInt64(Self.patienceMilliseconds) * 1_000_000
        return try await link.run(for: .everybody) {
            // Behind a node that hangs, the timeouts of all who wait would add up.
            guard node.now() < deadline else { return nil }
            return await ask(FileBlockRead(file, block: UInt32(clamping: number)), at: other) ?? nil
        }
    }

    /// Nil if it is missing or damaged. A damaged copy is replaced soon after.
    func ownBlock(_ number: Int, of file: FileID) async -> ByteBuffer? {
        do {
            return try await directory.read(block: number, of: file)
        } catch Disk.Failure.damaged {
            guard state.withLockedValue({ $0.damaged.insert(file).inserted }) else { return nil }
            state.withLockedValue { $0.counts.damaged += 1 }
            logger.warning("file \(file): block \(number) is damaged; fetching the file from another node")
            changed(file)
        } catch {
            logger.warning("file \(file) can't be read: \(error)")
        }
        return nil
    }

    private func ask<Read: PartitionRead>(_ read: Read, at other: NodeID) async -> Read.Answer? {
        guard !Task.isCancelled else { return nil }
        let answer = await node.within(milliseconds: Self.patienceMilliseconds) {
            await node.read(read.request, at: other)
        }
        return try? read.result(answer).get()
    }
}
