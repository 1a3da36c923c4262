import RoostChat
internal import RoostCore

/// Runs the leader's *duties*, the background jobs such as removing expired messages. Each duty is a state machine:
/// this extension gives it events, and performs the effects that it returns.
extension Partition {
    /// Replaces all duties with new ones when this replica is elected, so that no duty runs in two terms.
    func renewDuties() {
        let seed = dutySeed ^ StableHash.mix(raft.term)
        let former = exchange(&duties, with: node.onCore { $0.features.duties(seed: seed) })
        func begin<Told: AnyAssignment>(_ assignment: Told) {
            for case let predecessor as Told in former { assignment.duty.takeOver(from: predecessor.duty) }
            tell(assignment, .elected)
        }
        for assignment in duties { begin(assignment) }
    }

    /// Gives a tick to each duty for which one is due.
    /// - Parameter place: the index of this replica among the node's replicas, which spreads their work over the ticks.
    func tickDuties(_ tick: UInt64, place: Int) {
        func offer(_ assignment: some AnyAssignment) { tell(assignment, .tick) }
        guard isLeader else { return }
        for assignment in duties where assignment.pace.isDue(at: tick, place: place) { offer(assignment) }
    }

    func tellDutiesApplied() {
        func offer(_ assignment: some AnyAssignment) { tell(assignment, .applied(output)) }
        guard isLeader else { return }
        for assignment in Self.filter(duties, heeding: &output, &state) { offer(assignment) }
    }

    /// Returns the duties that want to know about the entries just applied. It changes neither `output` nor `state`.
    /// They are `inout` and the function is not inlined, because Swift would otherwise copy both.
    @inline(never)
    private static func filter(
        _ duties: [any AnyAssignment], heeding output: inout ApplyOutput, _ state: inout PartitionState
    ) -> [any AnyAssignment] {
        var heeding: [any AnyAssignment] = []
        for assignment in duties where assignment.heeds(output, state) { heeding.append(assignment) }
        return heeding
    }

    /// Gives an event to a duty, and performs its effects. The event is dropped if this replica no longer leads or the
    /// duty was replaced, as can happen with a late result.
    private func tell<Told: AnyAssignment>(_ assignment: Told, _ event: Told.Work.Event) {
        guard isLeader, let place = duties.firstIndex(where: { $0 === assignment }) else { return }
        let now = DutyTime(
            monotonic: context.clock.now(), wall: context.clock.wall(), cluster: clusterTime, removal: removalTime)
        var effects: Told.Work.Effects = []
        inPlace(&state) { assignment.duty.receive(event, $0, now: now, into: &effects) }
        guard !effects.isEmpty, !abandonsDistrusted() else { return }
        let answer: @Sendable (Told.Work.Answer?) -> Void = { [handle = self.handle] answer in
            if let answer { handle.onCore { $0.tell(assignment, .answered(answer)) } }
        }
        for effect in effects { perform(effect, of: assignment, at: place, answer) }
    }

    private func perform<Told: AnyAssignment>(
        _ effect: Told.Work.Effects.Element, of assignment: Told, at place: Int,
        _ answer: @escaping @Sendable (Told.Work.Answer?) -> Void
    ) {
        switch effect {
        case .decide(let command, let partition, let then):
            node.onCore { _ = $0.leaders.call(.propose(command), partition: partition) { answer(then($0.result)) } }
        case .append(let command):
            guard command.since <= node.onCore({ $0.links.spoken }) else { return }
            // No real call has such a high id, so the entry's result goes to nobody.
            let origin = ProposalOrigin(node: context.id, id: .max - UInt64(place))
            append(ProposedCommand(command).encoded, command, origin: origin)
        case .call(let request, let partition, let then):
            node.onCore { _ = $0.leaders.call(.read(request), partition: partition) { answer(then($0.answer)) } }
        case .proveLeadership(let then, let failed): ask(.proof { isProven in answer(isProven ? then : failed) })
        case .read(let step, let failed): perform(step) { answer((try? $1?.get()) ?? failed) }
        case .findOnline(let devices, let then):
            answer(then(node.onCore { node in devices.map { node.gossip.isOnline($0.user, $0.device) } }))
        case .wake(let milliseconds, let then): schedule(afterMilliseconds: milliseconds) { _ in answer(then) }
        case .hand(let errand): assignment.run(errand, answer)
        }
    }
}
