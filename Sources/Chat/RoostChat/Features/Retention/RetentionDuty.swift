internal import RoostCore
internal import RoostModel

/// A reader of the log other than a device, such as a webhook. Retention keeps the messages that it has not read yet,
/// for a limited time.
package protocol RetentionHolder: Sendable {
    func hold(in state: PartitionState, at now: Int64) -> RetentionHold?
}

/// A job of the partition's leader, which removes old messages. It visits one *stretch*, a range of conversations by
/// id, at a time, in the order that `RetentionSchedule` gives.
///
/// A conversation's *floor* is the seq up to which the content of its messages is removed. A visit raises the floors
/// over old messages that all devices of their readers have acknowledged. It also forgets the ids of messages that were
/// removed long enough ago.
///
/// A conversation keeps two messages without content: the newest, which records the last seq, and the last one whose id
/// was forgotten, which tells webhooks that they have missed messages. A connected device that never acknowledges holds
/// back the floor.
package struct RetentionDuty: Duty {
    package enum Answer: Sendable {
        case survey(RetentionSurvey)
        case devices([DeviceRecord])
        /// An entry has been applied, a conversation has been loaded, or a pause is over.
        case ready
        /// The step has failed, whichever of the other results it should have had.
        case failed
    }

    /// A command that the duty hands to the node, which queues the commands of all its partitions and proposes them at
    /// a limited rate.
    package struct Errand: Sendable {
        package var command: Command
        /// How many messages the command removes, or how many ids it forgets.
        package var messages: UInt64
    }

    private struct Visit {
        let time: Int64
        let index: UInt64
        /// The work that is left in the stretch. It is nil until the stretch has been read, and after a failure.
        var survey: RetentionSurvey?
        /// The floors for the next entry. They may still be lowered for a device that has not acknowledged the
        /// messages.
        var raises: [FloorRaise] = []
        /// A conversation with too many readers to ask about at once, and the member after whom the asking continues.
        /// Only the first of `raises` may be for such a conversation.
        var rest: (conversation: ConversationID, after: UserID)?
        /// The readers' devices, with whose acknowledgements `raises` must still be compared.
        var devices: [DeviceRecord] = []
        /// How many results the visit still waits for.
        var missing = 0
    }

    /// The most messages that one entry removes. Each replica removes them in the transaction that records the entry.
    package static let messagesAnEntry: UInt64 = 1_000
    /// The most users whose devices one read asks for.
    private static let usersPerRead = 256
    /// The pause between two visits, in milliseconds.
    private static let pause = 2

    /// How long the content of a message is kept, in microseconds.
    private let retention: Int64
    /// How long the id of a message is kept after its content was removed, in microseconds.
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

    /// Continues with the schedule of this replica's earlier term. Whatever other leaders have done meanwhile was in
    /// stretches that this schedule also finds due.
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
            case .failed:
                visit.survey = nil
                visit.raises = []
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
        // The lookup is queued like a user's, so that it takes turns with users' reads instead of overtaking them.
        let read = ReadStep<Answer>.lookUp(for: .everybody, .everything) { [partition = state.partition] in
            .survey(try .of(stretch, in: partition, by: cutoffs, holds: holds, tried: tried, $0))
        }
        effects.append(.read(read, failed: .failed))
    }

    /// Returns the next steps of the visit, or none if it is over. Each step produces exactly one result.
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
        // Raising either kind of floor may start the period for which ids are kept, a moment after the visit began. So
        // the stretch is due again when that period and one more second have passed.
        visit.survey?.expect(in: idRetention + 1_000_000)
        return [.hand(Errand(command: command, messages: messages))]
    }

    /// Moves the floors for one entry from the survey to `visit.raises`, and returns the readers of the affected
    /// messages. It stops before a conversation that is too large to handle at once, and when it has loaded
    /// `rowsAtOnce` rows or listed that many users.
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
            // A floor that this entry cannot reach stays in the survey for the next entry.
            if seq == wanted.seq { visit.survey?.floors.removeFirst() }
            guard seq > floor else { continue }
            left -= seq - floor
            visit.raises.append(FloorRaise(conversation: id, seq: seq))
            visit.rest = readers.last.map { (id, $0) }
            users.formUnion(readers.users)
        }
        return users.sorted()
    }

    /// Asks the users' partitions for their devices. If there are no users, it only pauses, so that other work can run.
    private func askForDevices(of users: [UserID], _ state: PartitionState) -> Effects {
        guard !users.isEmpty else { return [.wake(afterMilliseconds: 1, .ready)] }
        let byPartition = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: state.limits.partitions) }
        return byPartition.sorted { $0.key < $1.key }.flatMap { partition, users in
            users.chunks(of: Self.usersPerRead).map {
                .ask(KnownDevicesRead(of: $0), of: partition) { (try? $0.get()).map(Answer.devices) ?? .failed }
            }
        }
    }

    private func lowerRaises(in visit: inout Visit, _ state: PartitionState) {
        let devices = exchange(&visit.devices, with: [])
        for raise in exchange(&visit.raises, with: []) {
            let id = raise.conversation
            let seq = state.clearedFloor(of: id, towards: raise.seq, devices: devices) { device in
                // A device that never acknowledged anything here begins at its start time. If the state in memory
                // cannot tell the seq for that time, all messages are kept.
                state.lastSeq(of: id, sentBefore: device.startAt) ?? 0
            }
            if seq > state.retention(of: id).floor { visit.raises.append(FloorRaise(conversation: id, seq: seq)) }
            guard seq < raise.seq else { continue }
            visit.survey?.isHeld = true
            visit.survey?.floors.removeAll { $0.conversation == id }
        }
    }
}
