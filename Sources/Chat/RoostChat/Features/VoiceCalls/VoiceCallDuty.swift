internal import RoostCore
package import RoostModel

/// A job of the partition's leader for its voice calls. It has the node announce each call to all nodes and ring the
/// callee's devices. When a call has ended, it writes the call's message to the conversation, and later deletes the
/// call.
package struct VoiceCallDuty: Duty {
    package enum Answer: Sendable {
        case written(VoiceCall.Key, CommandResult)
    }

    /// What the duty asks the node to do.
    package enum Errand: Sendable, Equatable {
        /// Tell all nodes the state of these calls.
        case announce([VoiceCall])
        /// End any of these calls that has rung for too long or has a silent device.
        case check([VoiceCall])
        /// Notify the callee's devices, even those that are not connected.
        case ring(VoiceCall)
        case stopRinging(VoiceCall)
    }

    private enum Writing {
        case underWay
        case done
    }

    /// All calls are announced again after this many ticks, because announcements can be lost and nodes restart.
    private static let ticksPerRound: Int = 3
    /// An ended call is kept for this many ticks of one second, so that every node learns of its end and a repeated
    /// start still finds it.
    private static let ticksAfterEnd: Int = 30
    /// A new leader stops the ringing of calls that were accepted or ended within this many microseconds, in case its
    /// predecessor did not.
    private static let takeoverSpan: Int64 = 30_000_000

    private var ticks: Int = 0
    /// The calls for which the callee's devices may be ringing.
    private var ringing: Set<VoiceCall.Key> = []
    private var ended: [VoiceCall.Key: (tick: Int, writing: Writing?)] = [:]

    package init() {}

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool {
        !state.voiceCalls.isEmpty && output.changes.contains { $0.written(VoiceCall.self) != nil }
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected:
            let mayRing = state.voiceCalls.filter {
                !$0.isHidden && now.cluster - ($0.answer?.at ?? $0.end?.at ?? 0) < Self.takeoverSpan
            }
            ringing = Set(mayRing.map(\.key))
            follow(state.voiceCalls, now: now, into: &effects)
        case .applied(let output):
            follow(output.changes.compactMap { $0.written(VoiceCall.self) }, now: now, into: &effects)
        case .tick: tick(state.voiceCalls, now: now, into: &effects)
        case .answered(.written(let key, let result)):
            // Any other refusal is final: for example, the caller has blocked the callee meanwhile.
            let isOpen: Bool = [.unavailable, .outOfOrder, .rateLimited].contains { result == .rejected($0) }
            ended[key]?.writing = isOpen ? nil : .done
        }
    }

    private mutating func follow(_ changed: [VoiceCall], now: DutyTime, into effects: inout Effects) {
        guard !changed.isEmpty else { return }
        effects.append(.hand(.announce(changed)))
        for call in changed {
            if call.state != .ringing {
                if ringing.remove(call.key) != nil { effects.append(.hand(.stopRinging(call))) }
            } else if !call.isHidden, ringing.insert(call.key).inserted {
                effects.append(.hand(.ring(call)))
            }
            finish(call, now: now, into: &effects)
        }
    }

    private mutating func tick(_ calls: [VoiceCall], now: DutyTime, into effects: inout Effects) {
        ticks += 1
        if !ended.isEmpty {
            let kept: Set<VoiceCall.Key> = Set(calls.lazy.filter { $0.state == .ended }.map(\.key))
            ended = ended.filter { kept.contains($0.key) }
        }
        guard !calls.isEmpty else { return }
        if ticks % Self.ticksPerRound == 0 { effects.append(.hand(.announce(calls))) }
        effects.append(.hand(.check(calls)))
        for call in calls { finish(call, now: now, into: &effects) }
    }

    /// Takes the next step for a call that has ended. The message has the call's id, so writing it twice is harmless.
    private mutating func finish(_ call: VoiceCall, now: DutyTime, into effects: inout Effects) {
        let key = call.key
        guard let summary = call.summary else { return ended[key] = nil }
        let since = ended[key]?.tick ?? ticks
        let writing = ended[key]?.writing
        if writing == nil {
            ended[key] = (since, .underWay)
            // Sends are ordered within a session. Each attempt uses a new session, so that it waits for no other send.
            let session = SessionID(StableHash.mix(StableHash.of(key.id.uuid) ^ now.monotonic))
            let order = SendOrder(session: session, run: 0, counter: 1, base: 1)
            effects.append(.decide(.send(call.message(summary, order: order))) { .written(key, $0) })
        } else if writing == .done, ticks >= since + Self.ticksAfterEnd {
            effects.append(.propose(Command(ForgetCallCommand(key))))
        }
    }
}
