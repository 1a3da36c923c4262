internal import RoostCore
package import RoostModel

/// What retention must spare: entries above `index`, unless they are older than `since`.
package struct RetentionHold: Sendable {
    var index: UInt64
    var since: Int64
}

/// A reader of the log other than a device.
package protocol RetentionHolder: Sendable {
    func hold(in state: PartitionState, at now: Int64) -> RetentionHold?
}

/// The leader's side of retention. A few conversations at a time, it finds messages older than `retention_seconds` that
/// every reader's devices have acknowledged, and proposes a new floor. While it is behind, it does not wait for its turn.
package struct RetentionDuty: Duty {
    package enum Answer: Sendable {
        case page([ConversationRow], next: ConversationID?, now: Int64)
        /// The floors that age and holds allow.
        case old([FloorRaise])
        case unreadable
        case devices(Result<[DeviceRecord], Rejection>, sweep: UInt64)
        /// An entry that was full is applied, or has failed.
        case proposed
        case woken(after: Int)
    }

    /// It asks the users' leaders for their devices before it proposes new floors.
    private struct Sweep {
        var raises: [FloorRaise] = []
        /// Only the first conversation may be heavy. Its readers above this member are not asked about yet.
        var rest: (conversation: ConversationID, after: UserID)?
        /// Answers that are not here yet.
        var missing = 0
    }

    /// Conversations looked at in one sweep.
    private static let conversationsASweep = 64
    /// Messages removed by one entry, which each replica does in the transaction that records it.
    private static let messagesAnEntry: UInt64 = 1_000
    /// Users asked about in one read.
    private static let usersARead = 256

    /// Between full entries, in milliseconds. It leaves the disk to messages.
    private static let pause = 20
    /// All conversations are looked at in this many milliseconds, unless sweeps would follow each other more closely
    /// than `shortestWait`.
    private static let round = 20_000
    private static let shortestWait = 250

    /// How long contents are kept, and their ids after that, in microseconds.
    private let retention: Int64
    private let idRetention: Int64
    private let holders: [any RetentionHolder]
    /// Where the next sweep goes on; nil at the beginning.
    private var place: ConversationID?
    /// Where the last sweep began.
    private var start: ConversationID?
    private var sweep: Sweep?
    /// The wait of the wake that is under way, in milliseconds.
    private var waking: Int?
    /// Tells the answers of this sweep from those of one that was given up.
    private var sweeps: UInt64 = 0

    package var pace: DutyPace { retention > 0 ? .inTurn : .never }

    package init(seconds: Int, idSeconds: Int, holders: [any RetentionHolder]) {
        retention = Int64(seconds) * 1_000_000
        idRetention = Int64(idSeconds) * 1_000_000
        self.holders = holders
    }

    package mutating func takeOver(from former: Self) { place = former.place }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .tick: begin(.asTheyAre, state, now: now, into: &effects)
        case .answered(.woken(let wait)) where wait != waking: break
        case .answered(.woken(let wait)):
            waking = nil
            // The tables must show a full entry, or it would be proposed again.
            begin(wait == Self.pause ? .everything : .asTheyAre, state, now: now, into: &effects)
        case .answered(.proposed): wake(after: Self.pause, into: &effects)
        case .answered(.page(let rows, let next, let now)):
            place = next
            let ids = PartitionState.forgettableIDs(
                in: rows, removedBefore: now - idRetention, limit: Self.messagesAnEntry)
            if !ids.isEmpty {
                let floors = Dictionary(rows.map { ($0.id, $0.retention.idFloor) }, uniquingKeysWith: max)
                let count = ids.reduce(0) { $0 + $1.seq - (floors[$1.conversation] ?? 0) }
                propose(Command(RaiseIDFloorsCommand(ids)), for: count, state, into: &effects)
            }
            findOld(in: rows, state, now: now, into: &effects)
            if next != nil, place == next {
                let wait = Self.round * Self.conversationsASweep / max(1, state.conversationCount)
                wake(after: max(wait, Self.shortestWait), into: &effects)
            }
        case .answered(.old(let found)):
            if let load = load(found.first, state, then: .old(found)) { return effects.append(load) }
            choose(among: found, state, into: &effects)
        case .answered(.unreadable): sweep = nil
        case .answered(.devices(_, let number)) where number != sweeps: break
        // The user's devices are unknown, so leave it to a later sweep.
        case .answered(.devices(.failure, _)): sweep = nil
        case .answered(.devices(.success(let devices), _)):
            if let load = load(sweep?.raises.first, state, then: .devices(.success(devices), sweep: sweeps)) {
                return effects.append(load)
            }
            lowerRaises(for: devices, state)
            sweep?.missing -= 1
            if sweep?.missing == 0 { goOn(state, into: &effects) }
        }
    }

    private mutating func begin(
        _ freshness: Freshness, _ state: PartitionState, now: DutyTime, into effects: inout Effects
    ) {
        guard sweep == nil, let now = state.limits.planted.contains(.floorByLocalClock) ? now.wall : now.removal
        else { return }
        (sweep, sweeps, start) = (Sweep(), sweeps + 1, place)
        effects.append(
            .lookUp(freshness, failed: .unreadable) { [place, idRetention, partition = state.partition] store in
                let page = try store.conversations(partition: partition, after: place, limit: Self.conversationsASweep)
                let rows = try page.rows.map { try $0.marked(at: now - idRetention, of: partition, in: store) }
                return .page(rows, next: page.next, now: now)
            })
    }

    /// After an entry for so many messages that there may be more, the same conversations come again.
    private mutating func propose(
        _ command: Command, for messages: UInt64, _ state: PartitionState, into effects: inout Effects
    ) {
        let isFull = messages >= Self.messagesAnEntry
        if isFull { place = start }
        effects.append(.propose(command, to: state.partition, then: isFull ? .proposed : nil))
    }

    /// Only the shortest wake counts, so that sweeps do not multiply.
    private mutating func wake(after milliseconds: Int, into effects: inout Effects) {
        guard milliseconds < waking ?? .max else { return }
        waking = milliseconds
        effects.append(.wake(afterMilliseconds: milliseconds, .woken(after: milliseconds)))
    }

    private mutating func findOld(
        in page: [ConversationRow], _ state: PartitionState, now: Int64, into effects: inout Effects
    ) {
        let cutoff = now - retention
        let candidates = page.filter { $0.retention.floor < $0.lastSeq && $0.createdAt < cutoff }
        guard !candidates.isEmpty else { return sweep = nil }
        let holds = holders.compactMap { $0.hold(in: state, at: now) }.filter { $0.since < cutoff }
        // Lagging tables are safe: they only make the sweep remove less.
        effects.append(
            .lookUp(.asTheyAre, failed: .unreadable) { [partition = state.partition] store in
                var found: [FloorRaise] = []
                for row in candidates {
                    var seq = try store.lastSeq(partition: partition, conversation: row.id, sentBefore: cutoff)
                    for hold in holds {
                        let read = try store.lastSeq(
                            partition: partition, conversation: row.id, throughIndex: hold.index)
                        let old = try store.lastSeq(partition: partition, conversation: row.id, sentBefore: hold.since)
                        seq = min(seq, max(read, old))
                    }
                    if seq > row.retention.floor { found.append(FloorRaise(conversation: row.id, seq: seq)) }
                }
                return .old(found)
            })
    }

    /// Nil unless the conversation must be loaded on a reader thread.
    private func load(_ raise: FloorRaise?, _ state: PartitionState, then answer: Answer) -> Effects.Element? {
        guard let id = raise?.conversation, !state.loadIfLight(id) else { return nil }
        return .read(
            .load(.conversations([id], for: nil)) { _ in .answer(answer) },
            failed: .devices(.failure(.unavailable), sweep: sweeps))
    }

    /// The sweep ends early before a heavy conversation, or once it has loaded or listed `rowsAtOnce`.
    private mutating func choose(among found: [FloorRaise], _ state: PartitionState, into effects: inout Effects) {
        var left = Self.messagesAnEntry
        var chosen = Sweep()
        var users: Set<UserID> = []
        let rowsRead = state.rowsRead
        for (number, item) in found.enumerated() {
            let id = item.conversation
            let hasRoom = left > 0 && max(state.rowsRead - rowsRead, users.count) < state.limits.rowsAtOnce
            guard number == 0 || hasRoom && chosen.rest == nil && state.loadIfLight(id) else {
                place = found[number - 1].conversation
                break
            }
            let floor = state.retention(of: id).floor
            let seq = min(item.seq, floor + left)
            guard seq > floor else { continue }
            let readers = state.readers(of: id, aboveFloorThrough: seq)
            guard number == 0 || readers.last == nil else {
                place = found[number - 1].conversation
                break
            }
            left -= seq - floor
            chosen.raises.append(FloorRaise(conversation: id, seq: seq))
            chosen.rest = readers.last.map { (id, $0) }
            users.formUnion(readers.users)
        }
        sweep = chosen
        askForDevices(of: users.sorted(), state, into: &effects)
    }

    private mutating func askForDevices(of users: [UserID], _ state: PartitionState, into effects: inout Effects) {
        guard !users.isEmpty else { return goOn(state, into: &effects) }
        let byPartition = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: state.limits.partitions) }
        let reads: Effects = byPartition.sorted { $0.key < $1.key }.flatMap { [sweeps] partition, users in
            users.chunks(of: Self.usersARead).map {
                .ask(KnownDevicesRead(of: $0), of: partition) { .devices($0, sweep: sweeps) }
            }
        }
        sweep?.missing = reads.count
        effects += reads
    }

    /// Asks about the next of the `rest`, or ends the sweep.
    private mutating func goOn(_ state: PartitionState, into effects: inout Effects) {
        guard let raises = sweep?.raises, let first = raises.first else { return sweep = nil }
        guard let (id, after) = sweep?.rest, id == first.conversation else {
            sweep = nil
            let count = raises.reduce(0) { $0 + $1.seq - min($1.seq, state.retention(of: $1.conversation).floor) }
            return propose(Command(RaiseFloorsCommand(raises)), for: count, state, into: &effects)
        }
        let readers = state.readers(of: id, aboveFloorThrough: first.seq, after: after)
        sweep?.rest = readers.last.map { (id, $0) }
        guard readers.users.isEmpty else { return askForDevices(of: readers.users, state, into: &effects) }
        sweep?.missing = 1
        effects.append(.wake(afterMilliseconds: 1, .devices(.success([]), sweep: sweeps)))
    }

    private mutating func lowerRaises(for devices: [DeviceRecord], _ state: PartitionState) {
        let raises = sweep?.raises.compactMap { raise -> FloorRaise? in
            let floor = state.retention(of: raise.conversation).floor
            let seq = state.clearedFloor(of: raise.conversation, towards: raise.seq, devices: devices) { device in
                // Uses only the state in memory. If in doubt, keep everything.
                state.lastSeq(of: raise.conversation, sentBefore: device.startAt) ?? 0
            }
            return seq > floor ? FloorRaise(conversation: raise.conversation, seq: seq) : nil
        }
        sweep?.raises = raises ?? []
    }
}
