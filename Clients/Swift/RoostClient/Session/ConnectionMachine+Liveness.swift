internal import RoostProtocol

/// Moves away from a node that has fallen silent. The old connection is kept until a spare connection to another node
/// works.
extension ConnectionMachine {
    var livenessDeadline: UInt64? {
        let due = liveness.deadline(waitingSince: outbox.waitingSince)
        return (isOpen || phase == .dialing) && due < .max ? due : nil
    }

    mutating func checkLiveness(now: UInt64, into actions: inout [Action]) {
        guard isOpen || phase == .dialing else { return }
        switch liveness.step(waitingSince: outbox.waitingSince, now: now) {
        case .ping: actions.append(.write(ClientPing().text))
        case .dialSpare(let offset): actions.append(.dialSpare(server: servers[offset]))
        case .dropSpare: actions.append(.dropSpare)
        case .hangUp: hangUp(1000, "nothing was heard from the server", now: now, into: &actions)
        case nil: break
        }
    }

    mutating func heard(now: UInt64, into actions: inout [Action]) {
        if liveness.heard(now: now) { actions.append(.dropSpare) }
    }

    mutating func moveToSpare(now: UInt64, into actions: inout [Action]) {
        guard liveness.hasSpare else { return }
        for _ in 0..<liveness.spares { servers.next() }
        liveness.moved(now: now)
        leave()
        phase = .open(since: now, welcomed: false)
        actions += [
            .useSpare, .notify(.disconnected(reason: "the server does not answer", retryInMilliseconds: 0)),
            .notify(.connecting(server: servers.current)),
        ]
    }
}
