/// Calls that reach the log twice, since a node sends an unanswered one again to the next leader.
extension PartitionState {
    /// The stored result if this call was applied before; nil if it is new.
    func answer(toCalled identity: CallIdentity, _ command: Command) -> CommandResult? {
        if limits.planted.contains(.callsApplyTwice) { return nil }
        switch resident[CallRow.self].standing(of: identity, limit: limits.callsRemembered) {
        case .new: return nil
        case .past: return .rejected(.unavailable)
        case .answered(.done): return .done
        case .answered(.rejected(let rejection)): return .rejected(rejection)
        case .answered(.conversation):
            guard let creation = command.as(CreateConversationCommand.self),
                let found = conversation(creation.id, for: creation.creator)
            else {
                return .rejected(.unavailable)
            }
            return .conversation(found)
        }
    }

    mutating func noteAnswer(
        _ result: CommandResult, to identity: CallIdentity, index: UInt64, into output: inout ApplyOutput
    ) {
        guard let answer = CallRow.Answer(result), !limits.planted.contains(.callsApplyTwice) else { return }
        resident[CallRow.self].note(
            identity, answer, index: index, limit: limits.callsRemembered, into: &output.changes)
    }
}
