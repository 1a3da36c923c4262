internal import RoostChat
internal import RoostCore
import RoostModel

/// Acknowledgements not yet sent to a leader: the highest per device and conversation.
struct AckBuffer: Sendable {

    /// Per partition.
    private static let limit = 100_000

    private var cursors: [PartitionID: [CursorKey: UInt64]] = [:]

    var isEmpty: Bool { cursors.isEmpty }
    var partitions: [PartitionID] { cursors.keys.sorted() }

    /// The limit is reached only if a partition has no leader for a long time. New acknowledgements are then dropped,
    /// and the device gets those messages again in its next session.
    mutating func note(_ advance: CursorAdvance, in partition: PartitionID) {
        let key = CursorKey(user: advance.user, device: advance.device, conversation: advance.conversation)
        guard cursors[partition]?.count ?? 0 < Self.limit || cursors[partition]?[key] != nil else { return }
        // A user's devices share one read mark, and the one that is behind may report last.
        let seq = max(advance.seq, cursors[partition]?[key] ?? 0)
        cursors[partition, default: [:]][key] = seq
    }

    /// Sorted, so that the result is deterministic.
    mutating func take(_ partition: PartitionID) -> [CursorAdvance] {
        let taken = cursors.removeValue(forKey: partition) ?? [:]
        return taken.map { $0.key.advanced(to: $0.value) }
            .sorted { ($0.user, $0.device, $0.conversation, $0.seq) < ($1.user, $1.device, $1.conversation, $1.seq) }
    }

    mutating func drop(_ user: UserID, _ device: DeviceID) {
        cursors = cursors.mapValues { $0.filter { $0.key.user != user || $0.key.device != device } }
    }
}

extension Node {
    /// How long acknowledgements are batched, in nanoseconds.
    private static let ackInterval: UInt64 = 200_000_000

    func acknowledged(_ advance: CursorAdvance) {
        acks.note(advance, in: PartitionID(of: advance.conversation.uuid, count: partitionCount))
        scheduleAcks()
    }

    private func scheduleAcks() {
        guard !ackAlarm.isSet else { return }
        ackAlarm.set(context.clock.now() + Self.ackInterval, context.clock) { [weak self] in
            self?.onCore {
                $0.ackAlarm.hasRung()
                $0.sendAcks()
            }
        }
    }

    func sendAcks() {
        for partition in acks.partitions {
            // Kept until a leader is known.
            guard let leader = leader(of: partition), isReachable(leader) else { continue }
            for part in acks.take(partition).chunks(of: 2_000) {
                send(acks: AckBatch(partition: partition, cursors: part), to: leader)
            }
        }
        if !acks.isEmpty { scheduleAcks() }
    }
}
