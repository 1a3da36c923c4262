import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

extension MessageReader {
    /// How far the revision of a former member's copy rises when the message's text is edited after they left. It
    /// exceeds the number of kinds of changes that a message can have at once, so it outweighs all lesser changes
    /// together.
    private static let stepsOfLostText: Int = 16

    /// Returns the message's revision, by which clients tell the newer of two copies.
    ///
    /// Normally the revision is the seq of the message's last change. But that seq would tell a former member how far
    /// the conversation has come since they left. So their revision instead rises from `query.maxRevision` in small
    /// steps, for each part of the message that has changed or gone since then.
    /// - Parameter changes: all changes of the message, including those that the reader is not shown.
    func revision(of message: Message, after changes: Changes, _ query: MessageQuery) throws -> UInt64 {
        let lastChange = changes.values.reduce(message.revisedAt) { max($0, $1.seq) }
        guard lastChange > query.maxRevision, query.maxRevision > 0 else { return min(lastChange, query.maxRevision) }
        let late: [ChangeKind] = changes.filter { $0.value.seq > query.changesEnd }.map(\.key)
        let steps: Int =
            late.contains(.delete) ? Self.stepsOfLostText + 1 : late.contains(.edit) ? Self.stepsOfLostText : late.count
        let replies = ReplyRows(db: db, partition: partition, key: key)
        let lostReplies: Int = try replies.countEver(of: message.seq, query) - Int(message.details?.replies?.count ?? 0)
        return min(lastChange, query.maxRevision + UInt64(clamping: steps + lostReplies))
    }
}
