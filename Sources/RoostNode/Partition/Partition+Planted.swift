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

    /// Adds to a user's reactions instead of replacing them.
    nonisolated func adding(_ jobs: [ChangeDesk.Job], to sets: [UserReactions]) -> [ChangeDesk.Job] {
        jobs.map { job in
            guard case .reactions(let change) = job.change.kind else { return job }
            let users = change.users.map { own in
                let former = sets.first { $0.user == own.user }?.emoji ?? []
                return UserReactions(user: own.user, emoji: own.emoji + former.filter { !own.emoji.contains($0) })
            }
            var job = job
            job.change.kind = .reactions(ReactionChange(users: users))
            return job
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
