internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// A retention sweep in progress. It asks the users' leaders for their devices before it proposes new floors.
struct RetentionSweep: Sendable {
    var number: UInt64
    var raises: [FloorRaise]
    var devices: [DeviceRecord] = []
    /// Answers that are not here yet.
    var missing = 0
}

/// The leader's side of retention. A few conversations at a time, it finds messages older than `retention_seconds` that
/// every reader's devices have acknowledged, and proposes a new floor. `PartitionState.raiseFloors` applies it.
extension Partition {
    /// Conversations looked at in one sweep.
    private static let conversationsASweep = 64
    /// Messages removed by one entry, which each replica does in the transaction that records it.
    private static let messagesAnEntry: UInt64 = 1_000
    /// A sweep ends early once it has loaded this many rows.
    private static let rowsASweep: UInt64 = 2_048
    /// Users asked about in one read.
    private static let usersARead = 256

    func sweepRetention() {
        guard context.configuration.durability.retentionSeconds > 0, isLeader, retentionSweep == nil else { return }
        guard let now = isPlanted(.floorByLocalClock) ? context.clock.wall() : removalTime else { return }
        retentionSweeps += 1
        let (number, place) = (retentionSweeps, retentionPlace)
        retentionSweep = RetentionSweep(number: number, raises: [])
        readState(
            { try $0.conversations(after: place, limit: Self.conversationsASweep) }, failed: { $0.retentionSweep = nil }
        ) { partition, page in
            guard partition.retentionSweep?.number == number else { return }
            partition.retentionPlace = page.next
            partition.sweep(page.rows, at: now, number)
        }
    }

    private func sweep(_ page: [ConversationRow], at now: Int64, _ number: UInt64) {
        let durability = context.configuration.durability
        let ids = PartitionState.forgettableIDs(
            in: page, removedBefore: now - Int64(durability.idRetentionSeconds) * 1_000_000, limit: Self.messagesAnEntry
        )
        if !ids.isEmpty { propose(Command(RaiseIDFloorsCommand(ids))) }
        let cutoff = now - Int64(durability.retentionSeconds) * 1_000_000
        let candidates = page.filter { $0.retention.floor < $0.lastSeq && $0.createdAt < cutoff }.map {
            ($0.id, $0.retention.floor)
        }
        guard !candidates.isEmpty else {
            retentionSweep = nil
            return
        }
        let (partition, holds) = (id, feedHolds(at: now))
        // Lagging tables are safe: they only make the sweep remove less.
        readStorage({ (store: any NodeStore) throws(StoreError) -> [FloorRaise] in
            var found: [FloorRaise] = []
            for (id, floor) in candidates {
                var seq = try store.lastSeq(partition: partition, conversation: id, sentBefore: cutoff)
                for hold in holds where hold.since < cutoff {
                    let read = try store.lastSeq(partition: partition, conversation: id, throughIndex: hold.index)
                    let old = try store.lastSeq(partition: partition, conversation: id, sentBefore: hold.since)
                    seq = min(seq, max(read, old))
                }
                if seq > floor { found.append(FloorRaise(conversation: id, seq: seq)) }
            }
            return found
        }) { partition, result in
            guard partition.retentionSweep?.number == number else { return }
            switch result {
            case .success(let found): partition.askForDevices(found, number)
            case .failure: partition.retentionSweep = nil
            }
        }
    }

    private func propose(_ command: Command) {
        let partition = id
        node.onCore { $0.proposeQuietly(command, partition: partition) }
    }

    private func askForDevices(_ found: [FloorRaise], _ number: UInt64) {
        var left = Self.messagesAnEntry
        var raises: [FloorRaise] = []
        var users: Set<UserID> = []
        let rowsRead = context.counters.stateRowsRead.value
        for (place, item) in found.enumerated() where left > 0 {
            guard context.counters.stateRowsRead.value - rowsRead < Self.rowsASweep else {
                retentionPlace = found[place - 1].conversation
                break
            }
            let floor = state.retention(of: item.conversation).floor
            let seq = min(item.seq, floor + left)
            guard seq > floor else { continue }
            left -= seq - floor
            raises.append(FloorRaise(conversation: item.conversation, seq: seq))
            users.formUnion(state.readers(of: item.conversation, aboveFloorThrough: seq))
        }
        guard !raises.isEmpty else {
            retentionSweep = nil
            return
        }
        let count = context.configuration.partitions
        let byPartition = Dictionary(grouping: users.sorted()) { PartitionID(of: $0.uuid, count: count) }
        let reads = byPartition.sorted { $0.key < $1.key }.flatMap { partition, users in
            users.chunks(of: Self.usersARead).map { (partition, $0) }
        }
        retentionSweep?.raises = raises
        retentionSweep?.missing = reads.count
        guard !reads.isEmpty else { return raiseFloors() }
        for (partition, users) in reads {
            node.onCore { node in
                _ = node.ask(KnownDevicesRead(of: users), of: partition) { [weak self] answer in
                    self?.onCore { $0.heard(of: answer, number) }
                }
            }
        }
    }

    private func heard(of answer: Result<[DeviceRecord], Rejection>, _ number: UInt64) {
        guard retentionSweep?.number == number else { return }
        guard case .success(let devices) = answer else {
            // The user's devices are unknown, so leave it to a later sweep.
            retentionSweep = nil
            return
        }
        retentionSweep?.devices += devices
        retentionSweep?.missing -= 1
        if retentionSweep?.missing == 0 { raiseFloors() }
    }

    private func raiseFloors() {
        guard let sweep = retentionSweep else { return }
        retentionSweep = nil
        guard isLeader else { return }
        let raises = sweep.raises.compactMap { raise -> FloorRaise? in
            let floor = state.retention(of: raise.conversation).floor
            let seq = state.clearedFloor(of: raise.conversation, towards: raise.seq, devices: sweep.devices) { device in
                // Uses only the state in memory. If in doubt, keep everything.
                state.lastSeq(of: raise.conversation, sentBefore: device.startAt) ?? 0
            }
            return seq > floor ? FloorRaise(conversation: raise.conversation, seq: seq) : nil
        }
        if !raises.isEmpty, !abandonsDistrusted() { propose(Command(RaiseFloorsCommand(raises))) }
    }
}

extension Node {
    func retentionFamilies() -> [MetricsView.Family] {
        let counters = context.counters
        return [
            .counter(
                "roost_retention_floors_raised_total", "Times that the floor of a conversation here was raised.",
                counters.floorsRaised.value),
            .counter(
                "roost_retention_messages_removed_total", "Messages here whose content was removed.",
                counters.messagesRemoved.value),
            .counter(
                "roost_retention_ids_forgotten_total", "Removed messages here whose ids are no longer known.",
                counters.idsForgotten.value),
            .counter(
                "roost_storage_given_back_bytes_total", "Bytes of the database given back to the file system.",
                context.storage.store.bytesGivenBack),
            .gauge("roost_storage_size_bytes", "Size of the database at the last scrub step.", Double(disk.bytes)),
        ]
    }
}
