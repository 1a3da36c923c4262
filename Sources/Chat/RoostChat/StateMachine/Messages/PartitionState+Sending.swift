internal import RoostModel
internal import RoostProtocol

extension PartitionState {
    /// Checks in order: is the id known, is it the session's next send, is it allowed? Any answer but `outOfOrder` and
    /// `tooSoon` uses up the send's turn.
    mutating func send(
        _ command: SendCommand, index: UInt64, stamp: Int64, known: some KnownMessages, into output: inout ApplyOutput
    ) -> CommandResult {
        let hash = hash(of: command)
        if let answer = answerWithoutEvent(to: command, hash: hash, index: index, known: known, into: &output) {
            if command.removedHash == nil { output.changes.append(.entryStripped(index: index, hash: hash)) }
            return answer
        }
        if let change = command.change {
            return apply(change, command, hash: hash, index: index, stamp: stamp, into: &output)
        }
        let position: Int
        if let found = self.position(of: command.conversation) {
            position = found
        } else {
            guard let peer = command.peer else { return .rejected(.noConversation(command.conversation)) }
            position = openDirect(command.conversation, command.sender, peer, stamp: stamp, into: &output)
        }
        return append(command, to: position, hash: hash, index: index, stamp: stamp, into: &output)
    }

    /// Nil if the send becomes a message or a change.
    private mutating func answerWithoutEvent(
        to command: SendCommand, hash: UInt64, index: UInt64, known: some KnownMessages, into output: inout ApplyOutput
    ) -> CommandResult? {
        if let sentAt = command.importedTime {
            return answer(toKnown: command, hash: hash, before: index, known: known)
                ?? refusal(ofImporting: command, sentAt: sentAt, stamp: lastStamp).map(CommandResult.rejected)
        }
        guard command.change == nil else { return nil }
        if let result = answer(toKnown: command, hash: hash, before: index, known: known) {
            takeTurn(command, index: index, into: &output)
            return result
        }
        let refusal = refusal(of: command, at: time)
        // It will be sent again, and later sends must not overtake it.
        if case .tooSoon = refusal { return refusal }
        return takeTurn(command, index: index, into: &output) ? refusal : .rejected(.outOfOrder)
    }

    func answer(to command: SendCommand, known: some KnownMessages, at now: Int64) -> CommandResult? {
        let hash = hash(of: command)
        if let result = answer(toKnown: command, hash: hash, before: .max, known: known) { return result }
        // A past send is always out of order. An early one may be next by the time it is applied, so check its other
        // refusals now rather than make a whole pipeline wait.
        if case .past = sendOrders.standing(of: command.order, in: command.conversation),
            !limits.planted.contains(.orderIgnored)
        {
            return .rejected(.outOfOrder)
        }
        return refusal(of: command, at: now)
    }

    private func hash(of command: SendCommand) -> UInt64 {
        command.removedHash ?? ContentHash.of(command)
    }

    /// The original answer to a repeated send. During a replay, ignores rows from this entry or later ones.
    func answer(
        toKnown command: SendCommand, hash: UInt64, before index: UInt64, known: some KnownMessages
    ) -> CommandResult? {
        if limits.planted.contains(.idForgotten) { return nil }
        let identity = PendingMessages.Identity(
            conversation: command.conversation, sender: command.sender, id: command.id)
        let first: (seq: UInt64, sentAt: Int64, hash: UInt64, expiresAt: Int64?)
        // An id is forgotten `id_retention_seconds` after retention has removed its message.
        let floor = idFloor(of: command.conversation)
        if let answer = pending[identity], answer.seq > floor {
            first = (answer.seq, answer.sentAt, answer.contentHash, answer.expiresAt)
        } else if let row = known.knownMessage(
            partition: partition, conversation: command.conversation, sender: command.sender, id: command.id),
            row.index < index, row.seq > floor
        {
            let lifetime = row.expiresAt > 0 ? Message.lifetime(from: row.sentAt, until: row.expiresAt) : nil
            first = (row.seq, row.sentAt, row.contentHash, lifetime.map { row.sentAt + Int64($0) * 1_000_000 })
        } else {
            return nil
        }
        // An export has the text as it was last edited.
        let isSame = first.hash == hash || command.importedTime != nil
        guard isSame || limits.planted.contains(.contentIgnored) else { return .rejected(.idReused) }
        return .sent(
            conversation: command.conversation, seq: first.seq, sentAt: first.sentAt, expiresAt: first.expiresAt)
    }

    func isIDUsed(by send: SendCommand?, before index: UInt64, known: some KnownMessages) -> Bool {
        guard let send else { return false }
        return answer(toKnown: send, hash: hash(of: send), before: index, known: known) != nil
    }

    @discardableResult
    private mutating func takeTurn(_ command: SendCommand, index: UInt64, into output: inout ApplyOutput) -> Bool {
        if limits.planted.contains(.orderIgnored) { return true }
        guard let row = sendOrders.advance(command.order, in: command.conversation, index: index) else { return false }
        output.changes.append(.sendOrder(row))
        return true
    }

    func refusal(of command: SendCommand, at now: Int64) -> CommandResult? {
        guard let position = position(of: command.conversation) else {
            return refusalOfFirst(command).map(CommandResult.rejected)
        }
        if let rejection = refusal(of: command, atPosition: position) { return .rejected(rejection) }
        // Passing the conversation on copies it, which most messages can do without.
        guard !conversations[position].access.restraints.isEmpty else { return nil }
        return holdUp(of: command.sender, in: conversations[position], at: now)
    }

    private func refusal(of command: SendCommand, atPosition position: Int) -> Rejection? {
        if command.details != nil, isWithdrawn(command) { return .ended }
        let isDirect = conversations[position].isDirect
        // A direct message must never end up in a group that has taken its conversation's id.
        if command.peer != nil && !isDirect { return .conflict }
        let members = conversations[position].members
        let closure: Rejection? = conversations[position].isClosed ? .closed : nil
        guard let role = members.role(of: command.sender) else {
            return isHook(command.sender, of: conversations[position]) ? closure : .notMember
        }
        if let closure { return closure }
        if let seq = command.details?.replyTo, !canRead(command.sender, command.conversation, seq) {
            return .unknownMessage
        }
        if isDirect, members.isClosed { return .unknownUser }
        // They would not see their own message on another device.
        if members.settings(of: command.sender).hiddenAbove != nil { return .blocked }
        return conversations[position].type == .channel && role == .member ? .notAllowed : command.refusalByExtensions
    }

    /// Checks a send to a conversation that does not exist yet.
    private func refusalOfFirst(_ command: SendCommand) -> Rejection? {
        guard let peer = command.peer else { return .noConversation(command.conversation) }
        guard command.conversation == ConversationID(direct: command.sender, peer) else { return .invalid }
        if command.details?.replyTo != nil { return .unknownMessage }
        return isAtConversationLimit(command.sender) ? .limitExceeded : command.refusalByExtensions
    }

    mutating func takeSeq(at position: Int, stamp: Int64, importedTime: Int64? = nil) -> (seq: UInt64, sentAt: Int64) {
        let sentAt = importedTime ?? max(stamp, lastSentAt &+ 1)
        lastSentAt = max(lastSentAt, sentAt)
        conversations[position].lastSeq &+= 1
        if limits.planted.contains(.seqSkipped), conversations[position].lastSeq == 5 {
            conversations[position].lastSeq = 6
        }
        conversations[position].lastSentAt = sentAt
        return (conversations[position].lastSeq, sentAt)
    }

    mutating func append(
        _ command: SendCommand, to position: Int, hash: UInt64, index: UInt64, stamp: Int64,
        into output: inout ApplyOutput
    ) -> CommandResult {
        let previousSentAt = conversations[position].lastSentAt
        let target = command.change?.target
        let isMessage = target == nil
        let (seq, sentAt) = takeSeq(at: position, stamp: stamp, importedTime: command.importedTime)
        if isMessage {
            conversations[position].lastNumber += 1
            conversations[position].lastMessageAt = sentAt
        }
        let number = conversations[position].lastNumber
        var details = details(of: command, at: position)
        // The node deletes the message by the clock, even if `sentAt` lies in the future.
        let start = command.importedTime ?? time(at: sentAt)
        let deadline: Int64? = isMessage ? details?.ttl.map { start + Int64($0) * 1_000_000 } : nil
        if let deadline, start != sentAt { details?.ttl = Message.lifetime(from: sentAt, until: deadline) }
        let expiresAt: Int64? = isMessage ? details?.ttl.map { sentAt + Int64($0) * 1_000_000 } : nil
        let result: CommandResult = .sent(
            conversation: command.conversation, seq: seq, sentAt: sentAt, expiresAt: expiresAt)
        pending.insert(
            .init(conversation: command.conversation, sender: command.sender, id: command.id),
            .init(index: index, seq: seq, sentAt: sentAt, contentHash: hash, expiresAt: expiresAt))
        // Calling `readMark(of:)` here would copy the whole conversation for each message.
        let formerMark = conversations[position].cursors.seq(user: command.sender, device: .reader) ?? 0
        let mark: UInt64 = command.readMark(at: seq, from: formerMark)
        if isMessage, command.importedTime == nil {
            noteSending(command, mark: mark, from: formerMark, at: position, into: &output)
            noteNews(from: command.sender, at: position, into: &output)
        }
        let row = MessageRow(
            conversation: command.conversation, seq: seq, index: index, sentAt: sentAt, id: command.id,
            sender: command.sender, contentHash: hash, number: number, target: target ?? 0,
            lastMessageAt: isMessage ? 0 : conversations[position].lastMessageAt,
            mentions: isMessage ? command.details?.mentions ?? [] : [], expiresAt: deadline ?? 0)
        output.changes.append(.message(row))
        if isMessage, mark < seq, details?.thread == nil,
            details?.isReminder(from: command.sender, in: command.conversation) != true
        {
            output.changes.append(.write(AboveMarkRow(command, seq: seq)))
            if command.readSeq != nil { output.aboveMarks.append((command.conversation, command.sender)) }
            AboveMark.add(to: &details)
        }
        if !isMessage || command.details != nil {
            for kind in Features.extensions { kind.record(command, as: row, in: &self, into: &output) }
        }
        // A stripped entry is being replayed, so there is nothing to deliver.
        guard command.removedHash == nil else { return result }
        output.committed.append(
            CommittedMessage(
                index: index,
                message: Message(
                    id: command.id, conversation: command.conversation, seq: seq, number: number,
                    sender: command.sender, originDevice: command.device, type: command.type, content: command.content,
                    sentAt: sentAt, details: details, change: command.change),
                previousSentAt: previousSentAt))
        return result
    }

    /// A message without a time to live of its own has that of its conversation. A capped one has the shorter of the
    /// two.
    private func details(of command: SendCommand, at position: Int) -> MessageDetails? {
        let ttl = conversations[position].ttl
        guard ttl > 0, command.change == nil, command.importedTime == nil,
            command.details?.ttl == nil || command.isCapped
        else {
            return command.details
        }
        var details = command.details ?? MessageDetails()
        details.ttl = min(ttl, details.ttl ?? ttl)
        return details
    }

    /// Sending a message in the main line moves the sender's read mark.
    private mutating func noteSending(
        _ command: SendCommand, mark seq: UInt64, from former: UInt64, at position: Int, into output: inout ApplyOutput
    ) {
        let sender: UserID = command.sender
        // An incoming hook is no member, and has no mark.
        guard conversations[position].members.isCurrent(sender) else { return }
        if conversations[position].members.noteWriting(of: sender) {
            memberChanged(sender, at: position, into: &output)
        }
        notePause(of: sender, at: position, into: &output)
        if limits.planted.contains(.ownUnread) { return }
        if command.details?.thread != nil, !limits.planted.contains(.replyMarksMainLine) { return }
        guard seq > 0 else { return }
        noteReading(upTo: seq, by: sender, at: position, into: &output)
        let conversation = conversations[position].id
        conversations.reading(position) { $0.announceThreadCounts(to: sender, into: &output) }
        guard conversations[position].cursors.advance(user: sender, device: .reader, to: seq) else { return }
        output.changes.append(
            .cursor(CursorAdvance(user: sender, device: .reader, conversation: conversation, seq: seq)))
        // A mark that passes only the sender's own message changes nobody's ticks.
        guard former < min(seq, conversations[position].lastSeq - 1) else { return }
        journal.noteMarks(withEventIn: conversation)
        output.readBySending.append((conversation, sender))
    }
}
