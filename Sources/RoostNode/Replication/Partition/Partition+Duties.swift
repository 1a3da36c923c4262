import RoostChat
internal import RoostCore

/// Tells the leader's duties what happens, and performs their effects.
extension Partition {
    /// Called on election: no duty serves in two terms.
    func renewDuties() {
        let seed = dutySeed ^ StableHash.mix(raft.term)
        let former = exchange(&duties, with: node.onCore { $0.features.duties(seed: seed) })
        func begin<Told: AnyAssignment>(_ assignment: Told) {
            for case let predecessor as Told in former { assignment.duty.takeOver(from: predecessor.duty) }
            tell(assignment, .elected)
        }
        for assignment in duties { begin(assignment) }
    }

    /// - Parameter place: of this replica among the node's.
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

    /// Changes neither value. They are `inout` and the call is not inlined, because Swift would otherwise copy both.
    @inline(never)
    private static func filter(
        _ duties: [any AnyAssignment], heeding output: inout ApplyOutput, _ state: inout PartitionState
    ) -> [any AnyAssignment] {
        var heeding: [any AnyAssignment] = []
        for assignment in duties where assignment.heeds(output, state) { heeding.append(assignment) }
        return heeding
    }

    /// A late answer finds its duty out of office.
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
            // No call has such an id: nobody waits for the answer.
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
