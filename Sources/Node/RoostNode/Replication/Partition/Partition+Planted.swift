internal import RoostChat
internal import RoostCore
import RoostModel

/// Deliberate bugs, which prove that the simulator's checkers work.
extension Partition {
    nonisolated func isPlanted(_ fault: PlantedFaults) -> Bool { context.configuration.planted.contains(fault) }

    /// Answers sends that were only just appended.
    func acceptEarly(_ batch: [ProposalTable.Gathered]) {
        for item in batch {
            guard let send = (try? ProposedCommand.decoded(item.command))?.command.sending,
                let last = state.lastSeq(of: send.conversation)
            else { continue }
            reply(.sent(conversation: send.conversation, seq: last + 1, sentAt: hlc.last), to: item.origin)
        }
    }

    /// Answers changes that were only just appended.
    func answerEarly(_ batch: [ProposalTable.Gathered]) {
        for item in batch {
            switch (try? ProposedCommand.decoded(item.command))?.command {
            case .other(is ChangeMembersCommand): reply(.done, to: item.origin)
            case .other(is AccountRecord): reply(.created(at: hlc.last), to: item.origin)
            default: continue
            }
        }
    }

    nonisolated func withoutMarks(_ changes: [StateChange]) -> [StateChange] {
        changes.filter { if case .cursor(let cursor) = $0 { cursor.device != .reader } else { true } }
    }

    /// Adds to a user's choice instead of replacing it.
    nonisolated func adding(_ asked: [Choice], to stored: [Choice]) -> [Choice] {
        asked.map { own in
            let former: [String] = stored.first { $0.user == own.user }?.values ?? []
            return Choice(of: own.user, own.values + former.filter { !own.values.contains($0) })
        }
    }

    /// Subscribes sessions when their open has been answered.
    func subscribeLate(_ request: OpenRequest, from origin: NodeID) {
        subscribe([], at: origin, reset: request.reset)
        schedule(afterMilliseconds: 300) { partition in
            guard partition.stream(to: origin) != nil else { return }
            partition.subscribe(request.sessions, at: origin, reset: false)
        }
    }
}
