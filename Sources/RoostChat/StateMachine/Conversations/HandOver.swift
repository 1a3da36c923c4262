package import RoostCore
package import RoostModel
internal import RoostProtocol

/// A change by which the owner of a group leaves or steps down, together with the members who should not become the
/// next owner.
package struct HandOverCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var change: ChangeMembersCommand
    package var unfitHeirs: UnfitHeirs

    package static let tag = CommandTag(244, "handOver")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { change.home }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { change.loads }
    package var extendedConversation: ConversationID? { change.conversation }
    package static var fields: some WireFields<Self> { FieldList({ ($0.change, $0.unfitHeirs) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard change.action != .add else { return .rejected(.invalid) }
        var whole = change
        whole.unfitHeirs = unfitHeirs
        return whole.apply(to: &state, stamp: stamp, into: &output)
    }
}

extension ChangeMembersCommand {
    package func passingOver(_ unfitHeirs: UnfitHeirs) -> Command {
        unfitHeirs.isEmpty ? Command(self) : Command(HandOverCommand(change: self, unfitHeirs: unfitHeirs))
    }
}

/// Finds the bots, guests and disabled people who would inherit a group after a change, ahead of anybody who can look
/// after it. Their accounts are in other partitions, so the command that makes the change cannot find this out itself.
package struct UnfitHeirsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most members who are passed over, apart from guests.
    private static let limit: Int = 200

    package var change: ChangeMembersCommand

    package init(after change: ChangeMembersCommand) { self.change = change }

    static var tag: UInt8 { 246 }
    var home: HomePartition { change.home }
    var needs: StateNeeds { .conversations([change.conversation], for: change.actor) }
    package static var fields: some WireFields<Self> { FieldList({ $0.change }, Self.init(after:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<UnfitHeirs> {
        let state = replica.state
        let unfit = change.unfitHeirs
        guard unfit.lastResort.count < Self.limit,
            change.earlyAnswer(in: state, at: replica.time) == nil,
            let position = state.position(of: change.conversation),
            let heir = change.heir(after: change.users, in: state.conversations[position], at: replica.time),
            !unfit.lastResort.contains(heir), !unfit.guests.contains(heir)
        else { return .answer(unfit) }
        let read = AccountRead(heir)
        return .ask(read.request) { answer in
            guard case .success(let account) = read.result(answer) else { return { _ in .refuse(.unavailable) } }
            guard let account, account.disabled || account.profile.isBot || account.isGuest else {
                return { _ in .answer(unfit) }
            }
            var next = self
            if account.isGuest {
                next.change.unfitHeirs.guests.append(heir)
            } else {
                next.change.unfitHeirs.lastResort.append(heir)
            }
            return { [next] in next.answer(in: $0) }
        }
    }
}
