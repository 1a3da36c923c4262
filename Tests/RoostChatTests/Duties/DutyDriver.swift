import RoostChat
import RoostCore
import RoostModel

/// A duty and its partition's state. The test plays the node: it looks at the effects and gives the answers.
struct DutyDriver<Work: Duty> {
    var duty: Work
    var machine: Machine
    var now = DutyTime(monotonic: 0, wall: 0, cluster: 0, removal: 0)

    init(_ duty: Work, _ machine: Machine = Machine()) {
        self.duty = duty
        self.machine = machine
    }

    /// The replica is elected again.
    mutating func beginTerm(with next: Work) {
        let former = exchange(&duty, with: next)
        duty.takeOver(from: former)
        receive(.elected)
    }

    mutating func advance(seconds: Int64) {
        let time = now.cluster + seconds * 1_000_000
        now = DutyTime(monotonic: UInt64(time) * 1_000, wall: time, cluster: time, removal: time)
    }

    @discardableResult
    mutating func receive(_ event: Work.Event) -> Work.Effects {
        var effects: Work.Effects = []
        duty.receive(event, machine.state, now: now, into: &effects)
        return effects
    }

    @discardableResult
    mutating func answer(_ answers: [Work.Answer]) -> Work.Effects { answers.flatMap { receive(.answered($0)) } }

    @discardableResult
    mutating func apply(_ command: Command) -> Work.Effects {
        machine.apply(command, stamp: now.cluster)
        return duty.heeds(machine.last, machine.state) ? receive(.applied(machine.last)) : []
    }

    /// Answers the calls among `effects`, which must all be reads of this kind.
    @discardableResult
    mutating func answer<Read: PartitionRead>(
        _ effects: Work.Effects, of kind: Read.Type, with found: Read.Answer?
    ) -> Work.Effects {
        var answers: [Work.Answer] = []
        for case .call(let request, _, let then) in effects { answers.append(then(reply(to: request, kind, found))) }
        return answer(answers)
    }

    private func reply<Read: PartitionRead>(to request: ReadRequest, _: Read.Type, _ found: Read.Answer?) -> ReadAnswer
    {
        found.flatMap { (request.read as? Read)?.answer($0) } ?? .failure(.unavailable)
    }

    /// Takes the reads among `effects` through their steps. Each question to another partition gets `found`.
    @discardableResult
    mutating func read<Read: PartitionRead>(
        _ effects: Work.Effects, asking kind: Read.Type, finding found: Read.Answer?
    ) -> Work.Effects {
        let replica = ReplicaView(
            state: machine.state, known: machine.tables, node: "n1", time: now.cluster, generation: nil, isGone: false,
            group: RaftConfiguration(voters: []), persistedIndex: 0, searches: false, duties: [])
        var answers: [Work.Answer] = []
        for case .read(var step, _) in effects {
            while case .ask(let request, let next) = step { step = next(reply(to: request, kind, found))(replica) }
            if case .answer(let found) = step { answers.append(found) }
        }
        return answer(answers)
    }

    /// Answers the proposals among `effects`, without applying them.
    @discardableResult
    mutating func answerProposals(_ effects: Work.Effects, with result: CommandResult = .done) -> Work.Effects {
        answer(effects.compactMap { if case .decide(_, _, let then) = $0 { then(result) } else { nil } })
    }
}

extension DutyEffect {
    var kind: String {
        switch self {
        case .decide: "propose"
        case .append: "append"
        case .call: "call"
        case .proveLeadership: "prove"
        case .read: "read"
        case .findOnline: "findOnline"
        case .wake(let milliseconds, _): "wake \(milliseconds)"
        case .hand: "hand"
        }
    }

    var command: Command? {
        switch self {
        case .decide(let command, _, _), .append(let command): command
        default: nil
        }
    }

    var partition: PartitionID? {
        switch self {
        case .decide(_, let partition, _), .call(_, let partition, _): partition
        default: nil
        }
    }

    var errand: Errand? { if case .hand(let errand) = self { errand } else { nil } }
}
