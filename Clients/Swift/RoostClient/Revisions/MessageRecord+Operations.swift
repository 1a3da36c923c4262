internal import RoostModel

/// Applies the user's own edits, reactions and other operations to a message, so that they show before a node sends the
/// changed message.
extension MessageRecord {
    /// Returns the message with the operation applied. Applying the same operation again changes nothing.
    func showing(_ operation: OperationRecord, at time: Double) -> Self {
        guard !isDeleted else { return self }
        var next = self
        switch operation.op {
        case "delete": return tombstone
        case "edit" where operation.setsPreview == true: next.preview = operation.preview
        case "edit":
            next.type = operation.type ?? "text"
            next.content = operation.content
            next.editedAt = time
            next.streaming = nil
            next.done = operation.done
            next.interrupted = operation.interrupted
            next.mentions = operation.mentions ?? mentions
            next.preview = preview?.kept(with: operation.content)
        case "pin": next.pinned = operation.pinned ?? true
        case "react":
            var counts = reactionCounts
            for emoji in Emoji.distinct(myReactions ?? []) { counts[emoji, default: 0] &-= 1 }
            for emoji in Emoji.distinct(operation.emoji ?? []) { counts[emoji, default: 0] &+= 1 }
            next.reactions = counts
            next.myReactions = operation.emoji
        case "vote" where poll?.closed != true:
            next.poll?.counts = poll?.shown(mine: myVotes ?? []).counts.enumerated().map { option, count in
                let others: UInt32 = myVotes?.contains(option) == true && count > 0 ? count - 1 : count
                return others &+ (operation.options?.contains(option) == true ? 1 : 0)
            }
            next.myVotes = operation.options
        case "close_poll": next.poll?.closed = true
        default: break
        }
        return next
    }

    /// Returns the message with an operation applied that a node has accepted under `seq`. A copy whose revision has
    /// reached that seq includes the operation already, and is returned unchanged.
    func showing(_ operation: OperationRecord, acceptedAs seq: UInt64, at time: Double) -> Self {
        guard seq > revision ?? 0 else { return self }
        var next = showing(operation, at: time)
        if next != self { next.acceptedSeq = max(seq, acceptedSeq ?? 0) }
        return next
    }
}
