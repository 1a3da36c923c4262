internal import RoostCore
internal import RoostModel

/// A reader of the log other than a device.
package protocol RetentionHolder: Sendable {
    func hold(in state: PartitionState, at now: Int64) -> RetentionHold?
}

/// The leader's side of retention. It visits one stretch of conversations at a time, as `RetentionSchedule` says. There it
/// forgets the ids that are due, and raises floors over the old messages that every reader's devices have acknowledged.
package struct RetentionDuty: Duty {
    package enum Answer: Sendable {
        case survey(RetentionSurvey)
        case devices([DeviceRecord])
        /// An entry is applied, a conversation is loaded, or a pause is over.
        case ready
        /// In place of any of the others.
        case failed
    }

    /// An entry that the node proposes when it is its turn.
    package struct Errand: Sendable {
        package var command: Command
        /// How many it removes or forgets.
        package var messages: UInt64
    }

    private struct Visit {
        let time: Int64
        let index: UInt64
        /// What is left to do. Nil until it is read, and after a failure.
        var survey: RetentionSurvey?
        /// The floors of the next entry, which the readers' devices may still lower.
        var raises: [FloorRaise] = []
        /// Only the first of them may be heavy. Its readers above this member are not asked about yet.
        var rest: (conversation: ConversationID, after: UserID)?
        /// Devices that the raises are still to be compared with.
        var devices: [DeviceRecord] = []
        /// Answers that are not here yet.
        var missing = 0
    }

    /// Messages removed by one entry, which each replica does in the transaction that records it.
    package static let messagesAnEntry: UInt64 = 1_000
    /// Users asked about in one read.
    private static let usersARead = 256
    /// Between two visits, in milliseconds.
    private static let pause = 2

    /// How long contents are kept, and their ids after that, in microseconds.
    private let retention: Int64
    private let idRetention: Int64
    private let holders: [any RetentionHolder]
    private var schedule: RetentionSchedule
    private var visit: Visit?
    private var isPausing = false

    package var pace: DutyPace { retention > 0 ? .every(ticks: 10) : .never }

    package init(seconds: Int, idSeconds: Int, holders: [any RetentionHolder]) {
        retention = Int64(seconds) * 1_000_000
        idRetention = Int64(idSeconds) * 1_000_000
        self.holders = holders
        schedule = RetentionSchedule(retention: retention)
    }

    /// Whatever other leaders have done meanwhile was in stretches that this schedule finds due as well.
    package mutating func takeOver(from former: Self) { schedule = former.schedule }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        let time = state.limits.planted.contains(.floorByLocalClock) ? now.wall : now.removal
        switch event {
        case .elected, .applied: break
        case .tick: if visit == nil, !isPausing { begin(at: time, state, into: &effects) }
        case .answered(let answer):
            guard var visit = visit.take() else { return begin(at: time, state, into: &effects) }
            switch answer {
            case .survey(let survey): visit.survey = survey
            case .devices(let devices): visit.devices += devices
            case .ready: break
            case .failed: (visit.survey, visit.raises) = (nil, [])
            }
            visit.missing -= 1
            let steps = visit.missing == 0 ? nextSteps(of: &visit, state) : []
            visit.missing += steps.count
            effects += steps
            guard visit.missing == 0 else { return self.visit = visit }
            schedule.visited(at: visit.time, index: visit.index, visit.survey)
            isPausing = true
            effects.append(.wake(afterMilliseconds: Self.pause, .ready))
        }
    }

    private mutating func begin(at time: Int64?, _ state: PartitionState, into effects: inout Effects) {
        isPausing = false
        let index = state.limits.planted.contains(.newMessagesNeverAge) ? 0 : state.appliedIndex
        guard let time, let (stretch, tried) = schedule.next(at: time, index: index) else { return }
        visit = Visit(time: time, index: index, missing: 1)
        let cutoffs = RetentionCutoffs(sent: time - retention, removed: time - idRetention)
        let holds = holders.compactMap { $0.hold(in: state, at: time) }
        // It takes turns with the reads of users, which the node's own would overtake.
        let read = ReadStep<Answer>.lookUp(for: .everybody, .everything) { [partition = state.partition] in
            .survey(try .of(stretch, in: partition, by: cutoffs, holds: holds, tried: tried, $0))
        }
        effects.append(.read(read, failed: .failed))
    }

    /// Each is answered once. There are none at the end of the visit.
    private func nextSteps(of visit: inout Visit, _ state: PartitionState) -> Effects {
        if let (raises, messages) = visit.survey?.takeIDs(limit: Self.messagesAnEntry), messages > 0 {
            return propose(Command(RaiseIDFloorsCommand(raises)), for: messages, in: &visit)
        }
        guard let id = (visit.raises.first ?? visit.survey?.floors.first)?.conversation else { return [] }
        guard state.loadIfLight(id) else {
            return [.read(.load(.conversations([id], for: nil)) { _ in .answer(.ready) }, failed: .failed)]
        }
        if visit.raises.isEmpty { return askForDevices(of: chooseRaises(in: &visit, state), state) }
        lowerRaises(in: &visit, state)
        guard let first = visit.raises.first else { return askForDevices(of: [], state) }
        if let (id, after) = visit.rest, id == first.conversation {
            let readers = state.readers(of: id, aboveFloorThrough: first.seq, after: after)
            visit.rest = readers.last.map { (id, $0) }
            return askForDevices(of: readers.users, state)
        }
        let raises = exchange(&visit.raises, with: [])
        let messages = raises.reduce(0) { $0 + $1.seq - state.retention(of: $1.conversation).floor }
        return propose(Command(RaiseFloorsCommand(raises)), for: messages, in: &visit)
    }

    private func propose(_ command: Command, for messages: UInt64, in visit: inout Visit) -> Effects {
        // Both commands may start the time for which ids are kept, a moment after the visit has begun.
        visit.survey?.expect(in: idRetention + 1_000_000)
        return [.hand(Errand(command: command, messages: messages))]
    }

    /// Takes floors for one entry from the survey, and returns their readers. It ends before a heavy conversation, or once
    /// it has loaded or listed `rowsAtOnce`.
    private func chooseRaises(in visit: inout Visit, _ state: PartitionState) -> [UserID] {
        var left = Self.messagesAnEntry
        var users: Set<UserID> = []
        let rowsRead = state.rowsRead
        visit.rest = nil
        while let wanted = visit.survey?.floors.first, left > 0, visit.rest == nil,
            max(state.rowsRead - rowsRead, users.count) < state.limits.rowsAtOnce,
            state.loadIfLight(wanted.conversation)
        {
            let id = wanted.conversation
            let floor = state.retention(of: id).floor
            let seq = min(wanted.seq, floor + left)
            let readers = state.readers(of: id, aboveFloorThrough: seq)
            guard visit.raises.isEmpty || readers.last == nil else { break }
            // What does not fit stays for the next entry.
            if seq == wanted.seq { visit.survey?.floors.removeFirst() }
            guard seq > floor else { continue }
            left -= seq - floor
            visit.raises.append(FloorRaise(conversation: id, seq: seq))
            visit.rest = readers.last.map { (id, $0) }
            users.formUnion(readers.users)
        }
        return users.sorted()
    }

    /// Without users, it only ends the turn.
    private func askForDevices(of users: [UserID], _ state: PartitionState) -> Effects {
        guard !users.isEmpty else { return [.wake(afterMilliseconds: 1, .ready)] }
        let byPartition = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: state.limits.partitions) }
        return byPartition.sorted { $0.key < $1.key }.flatMap { partition, users in
            users.chunks(of: Self.usersARead).map {
                .ask(KnownDevicesRead(of: $0), of: partition) { (try? $0.get()).map(Answer.devices) ?? .failed }
            }
        }
    }

    private func lowerRaises(in visit: inout Visit, _ state: PartitionState) {
        let devices = exchange(&visit.devices, with: [])
        for raise in exchange(&visit.raises, with: []) {
            let id = raise.conversation
            let seq = state.clearedFloor(of: id, towards: raise.seq, devices: devices) { device in
                // Uses only the state in memory. If in doubt, keep everything.
                state.lastSeq(of: id, sentBefore: device.startAt) ?? 0
            }
            if seq > state.retention(of: id).floor { visit.raises.append(FloorRaise(conversation: id, seq: seq)) }
            guard seq < raise.seq else { continue }
            visit.survey?.isHeld = true
            visit.survey?.floors.removeAll { $0.conversation == id }
        }
    }
}
