import RoostChat
import RoostCore

/// Acknowledgements not yet sent to a leader: the highest per device and conversation.
final class Acknowledgements: NodePart {
    /// The most acknowledgements that may wait for one partition. Further ones are dropped, so those messages are
    /// delivered again.
    private static let limit = 100_000
    /// How long acknowledgements are batched, in nanoseconds.
    private static let interval: UInt64 = 200_000_000

    let life: NodeLife
    private let links: Links
    private let streams: IncomingStreams
    private var cursors: [PartitionID: [CursorKey: UInt64]] = [:]
    private var alarm = Alarm()

    init(_ life: NodeLife, _ links: Links, _ streams: IncomingStreams) {
        (self.life, self.links, self.streams) = (life, links, streams)
    }

    static func of(_ node: isolated Node) -> Acknowledgements { node.acks }

    /// The limit is reached only if a partition has no leader for a long time. New acknowledgements are then dropped,
    /// and the device gets those messages again in its next session.
    func note(_ advance: CursorAdvance) {
        scheduleSending()
        let partition = context.partition(of: advance.conversation)
        let key = CursorKey(user: advance.user, device: advance.device, conversation: advance.conversation)
        func note(in known: inout [CursorKey: UInt64]) {
            guard known.count < Self.limit || known[key] != nil else { return }
            // A user's devices share one read mark, and the one that is behind may report last.
            if let former = known.updateValue(advance.seq, forKey: key), former > advance.seq { known[key] = former }
        }
        note(in: &cursors[partition, default: [:]])
    }

    func drop(_ user: UserID, _ device: DeviceID) {
        cursors = cursors.mapValues { $0.filter { $0.key.user != user || $0.key.device != device } }
    }

    func send() {
        for partition in cursors.keys.sorted() {
            // Kept until a leader is known.
            guard let leader = streams.leader(of: partition), links.isReachable(leader) else { continue }
            for part in take(partition).chunks(of: 2_000) {
                links.send(acks: AckBatch(partition: partition, cursors: part), to: leader)
            }
        }
        if !cursors.isEmpty { scheduleSending() }
    }

    func stop() { alarm.cancel() }

    /// Sorted, so that the result is deterministic.
    private func take(_ partition: PartitionID) -> [CursorAdvance] {
        let taken = cursors.removeValue(forKey: partition) ?? [:]
        return taken.map { $0.key.advanced(to: $0.value) }
            .sorted { ($0.user, $0.device, $0.conversation, $0.seq) < ($1.user, $1.device, $1.conversation, $1.seq) }
    }

    private func scheduleSending() {
        guard !alarm.isSet else { return }
        let ring = callback {
            $0.alarm.hasRung()
            $0.send()
        }
        alarm.set(now + Self.interval, context.clock, ring)
    }
}
