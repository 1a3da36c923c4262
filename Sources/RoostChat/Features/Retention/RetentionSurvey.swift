package import RoostCore
package import RoostModel

package protocol RetentionStore {
    /// Of the conversations in the stretch, by id. If they are too many for one stretch, it takes only the first ones,
    /// and `cut` is the last of those.
    func ages(in stretch: Stretch, of partition: PartitionID, by cutoffs: RetentionCutoffs) throws(StoreError)
        -> (ages: [ConversationAge], cut: ConversationID?)
}

/// The conversations of a partition whose ids are above `after`, and up to `through`. Nil leaves an end open.
package struct Stretch: Sendable, Equatable {
    /// One with twice as many conversations is cut after this many.
    package static let length = 64

    package var after: ConversationID?
    package var through: ConversationID?
}

/// In microseconds since 1970.
package struct RetentionCutoffs: Sendable {
    /// Messages that were sent before it are old.
    package var sent: Int64
    /// The ids of messages that were removed by then may go.
    package var removed: Int64
}

/// Where the cutoffs divide a conversation.
package struct ConversationAge: Sendable {
    package var row: ConversationRow
    /// The last old message, and when the first above the floor was sent. Nil unless that one is old.
    package var old: (through: UInt64, since: Int64)?
    /// When the first message that is not old was sent.
    package var nextSentAt: Int64?
    /// The last `Removal` by the cutoff, and the time of the one after it.
    package var removedThrough: UInt64 = 0
    package var nextRemovedAt: Int64?
    package init(_ row: ConversationRow) { self.row = row }
}

/// What retention must spare: entries above `index`, unless they are older than `since`.
package struct RetentionHold: Sendable {
    var index: UInt64
    var since: Int64
}

/// What retention has to do in a stretch, and when there will be more.
package struct RetentionSurvey: Sendable {
    /// The ids above `after`, and up to `through`.
    struct IDs: Sendable, Equatable {
        var conversation: ConversationID
        var after: UInt64
        var through: UInt64
    }

    /// Where the stretch must be cut. The survey ends there.
    var cut: ConversationID?
    /// The floors that age and holds allow.
    var floors: [FloorRaise] = []
    var ids: [IDs] = []
    /// Whether old messages stay.
    var isHeld = false
    /// How far the cutoffs can move until they pass anything more, in microseconds. Nil if they never will.
    var slack: Int64?

    /// - Parameter tried: conversations with a message from before this time are known to be held, and left out.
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

    /// Takes the ids that are due, and the times of what is not.
    mutating func noteTimes(of age: ConversationAge, by cutoffs: RetentionCutoffs) {
        let row = age.row
        let retention = age.row.retention
        if let time = age.nextSentAt { expect(in: time - cutoffs.sent) }
        if let time = age.nextRemovedAt { expect(in: time - cutoffs.removed) }
        // Only the mark knows of what version 1.0 has removed.
        let isMarkDue = retention.markAt <= cutoffs.removed
        if retention.markSeq > 0, !isMarkDue { expect(in: retention.markAt - cutoffs.removed) }
        let last = min(max(age.removedThrough, isMarkDue ? retention.markSeq : 0), row.lastSeq &- 1)
        if last > retention.idFloor { ids.append(IDs(conversation: row.id, after: retention.idFloor, through: last)) }
    }

    mutating func expect(in microseconds: Int64) { slack = min(slack ?? .max, microseconds) }

    /// Takes the ids of up to `limit` messages.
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
