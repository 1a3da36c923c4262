import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

extension MessageReader {
    /// This is more than the kinds of changes that a message can have at once.
    private static let stepsOfLostText: Int = 16

    /// The message's revision is the seq of its last change. But that would tell a former member how far the conversation
    /// has come since they left, so theirs rises by a step for each part of the message that they have lost.
    /// - Parameter changes: all changes of the message, including those that the reader is not shown.
    func revision(of message: Message, after changes: Changes, _ query: MessageQuery) throws -> UInt64 {
        let lastChange: UInt64 = changes.values.reduce(message.revisedAt) { max($0, $1.seq) }
        guard lastChange > query.maxRevision, query.maxRevision > 0 else { return min(lastChange, query.maxRevision) }
        let late: [ChangeKind] = changes.filter { $0.value.seq > query.changesEnd }.map(\.key)
        let steps: Int =
            late.contains(.delete) ? Self.stepsOfLostText + 1 : late.contains(.edit) ? Self.stepsOfLostText : late.count
        let replies = ReplyRows(db: db, partition: partition, key: key)
        let lostReplies: Int = try replies.countEver(of: message.seq, query) - Int(message.details?.replies?.count ?? 0)
        return min(lastChange, query.maxRevision + UInt64(clamping: steps + lostReplies))
    }
}
