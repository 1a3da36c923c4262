package import RoostModel
internal import RoostProtocol

/// Changes to messages. The leader decides them (`refusal`), one at a time per message, because that needs the stored
/// message. Applying only records the decision.
extension PartitionState {
    mutating func apply(
        _ change: MessageChange, _ command: SendCommand, hash: UInt64, index: UInt64, stamp: Int64,
        into output: inout ApplyOutput
    ) -> CommandResult {
        guard let position = position(of: command.conversation), change.target <= conversations[position].lastSeq else {
            return .rejected(.noConversation(command.conversation))
        }
        if change.kind == .hide {
            if let answer = hide(change.target, from: command.sender, at: position, into: &output) { return answer }
            return append(command, to: position, hash: hash, index: index, stamp: stamp, into: &output)
        }
        // The change does not reach the devices of a sender who blocks the other member, so they have to look.
        if conversations[position].members.settings(of: command.sender).hiddenAbove != nil,
            !conversations[position].isHidden(from: command.sender)
        {
            output.news.append((command.conversation, [command.sender]))
        }
        let result = append(command, to: position, hash: hash, index: index, stamp: stamp, into: &output)
        if case .sent(_, let seq, _, _) = result, !limits.planted.contains(.changesForgotten) {
            output.changes.append(
                .changed(
                    ChangeRow(
                        conversation: command.conversation, seq: seq, change: change,
                        mentions: command.details?.mentions ?? [])))
        }
        return result
    }

    /// Gives a change of the conversation itself the next seq. The log entry says only what was asked for, so the
    /// effect is stored in a row of its own.
    mutating func announce(
        _ kind: MessageChange.Kind, _ update: ConversationUpdate? = nil, by actor: UserID, at position: Int,
        stamp: Int64, into output: inout ApplyOutput
    ) {
        let previousSentAt = conversations[position].lastSentAt
        let (seq, sentAt) = takeSeq(at: position, stamp: stamp)
        let row = conversations[position].row
        let change = MessageChange(target: seq, author: actor, kind: kind, update: update)
        let event = Message(change, of: row.id, number: row.lastNumber, sentAt: sentAt)
        // Filed under a sender who does not exist, so no send is ever mistaken for a repetition of the event.
        pending.insert(
            .init(conversation: row.id, sender: .everybody, id: event.id),
            .init(index: appliedIndex, seq: seq, sentAt: sentAt, contentHash: 0))
        output.changes += [
            .conversation(row),
            .message(
                MessageRow(
                    conversation: row.id, seq: seq, index: appliedIndex, sentAt: sentAt, id: event.id, sender: actor,
                    contentHash: 0, number: row.lastNumber, target: seq, lastMessageAt: row.lastMessageAt)),
            .changed(ChangeRow(conversation: row.id, seq: seq, change: change)),
        ]
        output.committed.append(CommittedMessage(index: appliedIndex, message: event, previousSentAt: previousSentAt))
    }

    /// Why the sender may not make the change; nil: they may.
    /// - Parameter message: as it is now; nil if there is none of that seq.
    package func refusal(
        of command: SendCommand, _ change: MessageChange, of message: Message?, at now: Int64 = 0
    ) -> Rejection? {
        guard let position = position(of: command.conversation) else {
            return .noConversation(command.conversation)
        }
        let conversation = conversations[position]
        // Not even the end of a streamed answer may bring text into a deleted group.
        guard !conversation.isDeleted else { return .unknownMessage }
        // Its sender need not be a member any more.
        if command.isExpiry { return message == nil || message?.state?.isDeleted == true ? .unknownMessage : nil }
        if Features.extensions.contains(where: { $0.isOwn(command) }) {
            guard let message else { return .unknownMessage }
            return command.refusalByExtensions(ofChanging: message, mayModerate: true)
        }
        // Former members may still delete for themselves what they can read.
        let mayHide = change.kind == .hide && conversation.members.isCurrentOrFormer(command.sender)
        // A team's admin may delete any message of an open group. For other changes, they must have joined it.
        let isTakeDown = change.kind == .delete && conversation.isManaged(with: command.rights)
        let rights = isTakeDown || conversation.members.isCurrent(command.sender) ? command.rights : .membership
        guard let role = conversation.role(of: command.sender, with: rights) ?? (mayHide ? .member : nil) else {
            return .notMember
        }
        guard let message, message.change == nil, message.state?.isDeleted != true || change.kind == .hide,
            isTakeDown || conversation.canRead(command.sender, change.target)
        else { return .unknownMessage }
        // A blocked user must not reach the other through edits or reactions either.
        if conversation.isDirect, change.kind != .hide,
            conversation.members.isShown(change.target, toWhoBlocked: command.sender)
        {
            return .notAllowed
        }
        let isRemoval = change.kind == .delete || change.kind == .hide
        if !isRemoval, conversation.isClosed { return .closed }
        // As with a message, the sender's other devices would not get it.
        if !isRemoval, conversation.members.settings(of: command.sender).hiddenAbove != nil { return .blocked }
        if !isRemoval, conversation.access[command.sender].isSilenced(at: now) { return .silenced }
        let isAuthor = message.sender == command.sender
        guard change.kind.isAllowed(for: role, in: conversation.type, isAuthor: isAuthor) else { return .notAllowed }
        let mayModerate: Bool = MessageChange.Kind.delete.isAllowed(
            for: role, in: conversation.type, isAuthor: isAuthor)
        let refusal: Rejection? = command.refusalByExtensions(ofChanging: message, mayModerate: mayModerate)
        return refusal == .ended && limits.planted.contains(.votesAfterClosing) ? nil : refusal
    }

    /// The original answer to a change that is being retried.
    package func answer(toRepeated command: SendCommand, known: some KnownMessages) -> CommandResult? {
        if let change = command.change, change.kind == .hide,
            hidden(by: command.sender, in: command.conversation).contains(change.target)
        {
            return .done
        }
        return answer(toKnown: command, hash: ContentHash.of(command), before: .max, known: known)
    }
}
