package import RoostCore
internal import RoostModel

/// Records a step in removing a person from the team. The command goes to the partition of their account.
package struct RemovePersonCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package enum Step: UInt8, Sendable, WireTag {
        /// Demotes and disables the account, and ends its invites and its agents' tokens.
        case begin = 1
        /// Makes the leader go through all partitions again to take away what the person has there, unless the account
        /// has been enabled since.
        case resume = 2
        /// Ends the removal, so that the account may be enabled again. It has no effect if the removal has begun anew
        /// since.
        case finish = 3
    }

    /// The most removals that may be unfinished in one partition. Further ones get `limit_exceeded`.
    private static let maxUnfinished: Int = 10_000
    /// The most admins who are recorded as having asked for one removal.
    private static let maxAdmins: Int = 100

    package var removal: TeamRemoval
    package var step: Step

    package init(_ removal: TeamRemoval, step: Step) {
        self.removal = removal
        self.step = step
    }

    package static let tag = CommandTag(125, "removePerson")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(removal.user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.removal, $0.step) }, Self.init(_:step:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        switch step {
        case .begin: return begin(in: &state, stamp: stamp, into: &output)
        case .resume:
            guard var resumed = state.account(removal.user)?.security.removal, resumed.isFinished else { return .done }
            resumed.isFinished = false
            store(resumed, in: &state, into: &output)
        case .finish:
            guard state.resident[TeamRemoval.self].row(removal.user, by: \.user) == removal else { return .done }
            var finished = removal
            finished.isFinished = true
            store(finished, in: &state, into: &output)
        }
        return .done
    }

    private func begin(in state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let user = removal.user
        guard state.account(user)?.isDeleted == false else { return .rejected(.unknownUser) }
        let unfinished = state.resident[TeamRemoval.self].row(user, by: \.user)
        var begun = TeamRemoval(
            user: user, keepsHooks: removal.keepsHooks && unfinished?.keepsHooks != false,
            admins: (removal.admins + (unfinished?.admins ?? [])).sortedOnce)
        begun.startedAt = state.time(at: stamp)
        guard state.unfinishedRemovals.count < Self.maxUnfinished, begun.admins.count <= Self.maxAdmins else {
            return .rejected(.limitExceeded)
        }
        // Both commands use the rules of a fixed protocol version, so that a replay always has the same result.
        _ = SetRoleCommand(user, .user).revised(for: 6).apply(to: &state, stamp: stamp, into: &output)
        _ = ChangeAccountCommand(user, .disabled(true)).revised(for: 6)
            .apply(to: &state, stamp: stamp, into: &output)
        guard var account = state.account(user) else { return .rejected(.unknownUser) }
        account.security.invitesEndedAt = state.time(at: stamp)
        account.security.resetLink?.id = nil
        account.agentTokens = []
        state.write(account, into: &output)
        store(begun, in: &state, into: &output)
        return .done
    }

    /// Writes the removal to its row and to the account. A deleted account keeps nothing, but its removal continues
    /// because of the row.
    private func store(_ removal: TeamRemoval, in state: inout PartitionState, into output: inout ApplyOutput) {
        if removal.isFinished {
            state.resident[TeamRemoval.self].delete(removal, into: &output)
        } else {
            state.resident[TeamRemoval.self].write(removal, into: &output)
        }
        guard var account = state.account(removal.user), !account.isDeleted else { return }
        account.security.removal = removal
        state.write(account, into: &output)
    }
}
