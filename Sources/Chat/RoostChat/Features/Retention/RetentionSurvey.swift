package import RoostCore
package import RoostModel

package protocol RetentionStore {
    /// Returns the ages of the conversations in the stretch, sorted by id. If there are too many for one stretch, it
    /// returns only the first ones, and `cut` is the last of those.
    func ages(in stretch: Stretch, of partition: PartitionID, by cutoffs: RetentionCutoffs) throws(StoreError)
        -> (ages: [ConversationAge], cut: ConversationID?)
}

/// A range of a partition's conversations that retention visits together: those whose ids are above `after`, and up to
/// `through`. A nil bound leaves that end open.
package struct Stretch: Sendable, Equatable {
    /// A stretch with twice this many conversations is cut in two after this many.
    package static let length = 64

    package var after: ConversationID?
    package var through: ConversationID?
}

/// The times that decide what retention may remove, in microseconds since 1970.
package struct RetentionCutoffs: Sendable {
    /// Messages that were sent before this time are old, so their content may be removed.
    package var sent: Int64
    /// The ids of messages whose content was removed by this time may be forgotten.
    package var removed: Int64
}

/// Says which of a conversation's messages and ids are older than the cutoffs.
package struct ConversationAge: Sendable {
    package var row: ConversationRow
    /// The seq of the last old message, and when the first message that still has its content was sent. It is nil
    /// unless that first message is old.
    package var old: (through: UInt64, since: Int64)?
    /// When the first message that is not old was sent.
    package var nextSentAt: Int64?
    /// The seq up to which content had been removed by the cutoff for ids.
    package var removedThrough: UInt64 = 0
    /// When content was first removed after the cutoff for ids.
    package var nextRemovedAt: Int64?
    package init(_ row: ConversationRow) { self.row = row }
}

/// The messages that retention must keep for a reader of the log, such as a webhook: those in entries above `index`,
/// unless they were sent before `since`.
package struct RetentionHold: Sendable {
    var index: UInt64
    var since: Int64
}

/// What retention has to do in a stretch, and when there will be more.
package struct RetentionSurvey: Sendable {
    /// The ids of a conversation's messages whose seqs are above `after`, and up to `through`.
    struct IDs: Sendable, Equatable {
        var conversation: ConversationID
        var after: UInt64
        var through: UInt64
    }

    /// The conversation after which the stretch must be cut, if it is too long. The survey ends there.
    var cut: ConversationID?
    /// For each conversation, the seq up to which content may be removed, as far as its age and the holds allow.
    var floors: [FloorRaise] = []
    /// The ids that may be forgotten.
    var ids: [IDs] = []
    /// Whether some old messages must stay for now, because a reader has not received them.
    var isHeld = false
    /// The time until the next message or id is older than its cutoff, in microseconds. It is nil if there is no such
    /// message or id.
    var slack: Int64?

    /// Reads from the store what retention has to do in the stretch.
    /// - Parameter tried: conversations with a message from before this time are known to be held back, and are
    ///   skipped.
    static func of(
        _ stretch: Stretch, in partition: PartitionID, by cutoffs: RetentionCutoffs, holds: [RetentionHold],
        tried: Int64, _ store: any ChatStore
    ) throws -> RetentionSurvey {
        let (ages, cut) = try store.ages(in: stretch, of: partition, by: cutoffs)
        var survey = RetentionSurvey(cut: cut)
        for age in ages {
            survey.noteTimes(of: age, by: cutoffs)
            guard let old = age.old else { continue }
            let id = age.row.id
            var seq = old.since < tried ? 0 : old.through
            for hold in holds where seq > 0 && hold.since < cutoffs.sent {
                let read = try store.lastSeq(partition: partition, conversation: id, throughIndex: hold.index)
                let expired = try store.lastSeq(partition: partition, conversation: id, sentBefore: hold.since)
                seq = min(seq, max(read, expired))
            }
            if seq < old.through { survey.isHeld = true }
            if seq > age.row.retention.floor { survey.floors.append(FloorRaise(conversation: id, seq: seq)) }
        }
        return survey
    }

    /// Adds the conversation's ids that are due to `ids`, and notes when its next message or id will be due.
    mutating func noteTimes(of age: ConversationAge, by cutoffs: RetentionCutoffs) {
        let row = age.row
        let retention = age.row.retention
        if let time = age.nextSentAt { expect(in: time - cutoffs.sent) }
        if let time = age.nextRemovedAt { expect(in: time - cutoffs.removed) }
        // Version 1.0 wrote no `Removal` rows. Only `markSeq` and `markAt` say when it removed content.
        let isMarkDue = retention.markAt <= cutoffs.removed
        if retention.markSeq > 0, !isMarkDue { expect(in: retention.markAt - cutoffs.removed) }
        let last = min(max(age.removedThrough, isMarkDue ? retention.markSeq : 0), row.lastSeq &- 1)
        if last > retention.idFloor { ids.append(IDs(conversation: row.id, after: retention.idFloor, through: last)) }
    }

    mutating func expect(in microseconds: Int64) { slack = min(slack ?? .max, microseconds) }

    /// Takes the ids of up to `limit` messages out of `ids`. Returns the raises that forget them, and their number.
    mutating func takeIDs(limit: UInt64) -> (raises: [FloorRaise], messages: UInt64) {
        var raises = [FloorRaise]()
        var left = limit
        while left > 0, let first = ids.first {
            let seq = min(first.through, first.after + left)
            raises.append(FloorRaise(conversation: first.conversation, seq: seq))
            left -= seq - first.after
            if seq < first.through { ids[0].after = seq } else { ids.removeFirst() }
        }
        return (raises, limit - left)
    }
}
