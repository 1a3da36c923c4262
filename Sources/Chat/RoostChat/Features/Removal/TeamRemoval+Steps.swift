import NIOCore
import RoostCore
import RoostModel
import RoostProtocol

/// The steps of removing a person from the team. One pass visits all partitions, and takes away the person's
/// memberships, hooks, invites and scheduled messages. It proposes only commands that the person or an operator could
/// have proposed.
extension TeamRemoval {
    func pass(isLast: Bool) -> ReconciliationStep {
        .plan { state in
            state.limits.allPartitions.map { takeAway(in: $0, after: nil) }
                + (isLast ? [.apply([Command(RemovePersonCommand(self, step: .finish))])] : [])
        }
    }

    /// Takes away what the person has in one partition, page by page. A page is read again until nothing is left on it,
    /// which shows whether a refused command is still needed.
    private func takeAway(in partition: PartitionID, after last: ConversationID?) -> ReconciliationStep {
        .ask(HoldingsRead(of: user, after: last), of: partition) { held in
            let hooks = keepsHooks ? [] : held.hooks.map(revoke)
            let ends = held.invites.map(\.revocation) + held.scheduled.map { Command(UnscheduleCommand($0)) }
            let steps = hooks + ends.map(Self.attempt) + held.groups.map { leave($0, in: partition) }
            guard steps.isEmpty else { return steps + [takeAway(in: partition, after: last)] }
            return held.next.map { [takeAway(in: partition, after: $0)] } ?? []
        }
    }

    private func leave(_ group: GroupMembership, in partition: PartitionID) -> ReconciliationStep {
        let succession = Succession(of: user, in: group, askedBy: admins)
        return .ask(succession.unfitHeirs, of: partition) { [Self.attempt(succession.leaving(passingOver: $0))] }
    }

    /// Revokes an incoming hook that the person created. Disabling the hook's bot account stops its URL from working at
    /// once. The hook itself is ended last, because it must first post the note that it was revoked.
    private func revoke(_ hook: IncomingHook) -> ReconciliationStep {
        let end = EndHookCommand(hook.id, in: hook.conversation, by: ChangeMembersCommand.theOperator)
        // An imported hook may post as another account than its own bot. Such an account is not disabled.
        let hasOwnBot = hook.user == IncomingHook.bot(of: hook.id)
        let disable = hasOwnBot ? [Self.attempt(Command(ChangeAccountCommand(hook.user, .disabled(true))))] : []
        let note = ReconciliationStep.propose(
            { [hook.lastMessage(using: &$0)] }, then: [], otherwise: .plan { _ in [] })
        return .plan { _ in disable + [note, Self.attempt(Command(end))] }
    }

    /// Proposes a command until it is accepted or refused.
    private static func attempt(_ command: Command) -> ReconciliationStep {
        .propose({ _ in [command] }, then: [], otherwise: .plan { _ in [] })
    }
}

extension IncomingHook {
    /// Returns the command that posts the note that the hook was revoked. The message's id is derived from the hook's,
    /// so the group gets the note once however often it is proposed.
    fileprivate func lastMessage(using generator: inout SeededGenerator) -> Command {
        let text = "This hook was revoked, because its creator was removed from the team."
        let meta = JSONText.object { $0.object("hook_revoked") { $0.field("creator_id", creator) } }
        return .send(
            SendCommand(
                conversation: conversation, peer: nil, sender: user, device: .server,
                id: MessageID(.version5(namespace: conversation.uuid, name: "revoked hook \(id)".utf8)), type: "text",
                content: JSONText { $0.value(text) }.bytes,
                order: SendOrder(session: SessionID(generator.next()), run: 0, counter: 1, base: 1),
                details: MessageDetails(isSilent: true, meta: meta.bytes)))
    }
}
