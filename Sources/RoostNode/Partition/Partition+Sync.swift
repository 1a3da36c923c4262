import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// A step of a sync: some conversations, and no more messages than are asked for.
extension Partition {
    /// Conversations looked into in one step.
    static let conversationsASync = 32

    private struct Source: Sendable {
        var conversation: ConversationID
        var ranges: [SeqRange]
        var floor: UInt64
        var changesEnd: UInt64
    }

    func sync(_ request: SyncRequest, _ finish: @escaping Finish) {
        let through = request.through ?? state.lastSentAt
        func end(_ next: SyncRequest.Place?) {
            finish(self, request.answer(SyncReply(messages: [], through: through, next: next)))
        }
        guard request.after < through else { return end(nil) }
        let changed = state.changedConversations(
            of: request.user, after: request.after, from: request.place?.conversation, among: request.conversations,
            limit: Self.conversationsASync + 1)
        guard let first = changed.first else { return end(nil) }
        guard request.limit > 0 else { return end(.init(conversation: first, seq: 0)) }
        let sources = changed.prefix(Self.conversationsASync).map { conversation in
            let read = request.place?.conversation == conversation ? request.place?.seq ?? 0 : 0
            return Source(
                conversation: conversation, ranges: state.readable(request.user, conversation, after: read),
                floor: state.retention(of: conversation, for: request.user).floor,
                changesEnd: state.changesEnd(for: request.user, in: conversation))
        }
        let (partition, time) = (id, clusterTime)
        let rest = changed.dropFirst(Self.conversationsASync).first.map {
            SyncRequest.Place(conversation: $0, seq: 0)
        }
        fromStore(
            for: request.user, of: sources.map(\.conversation),
            { (store: any NodeStore) throws(StoreError) -> SyncReply in
                var reply = SyncReply(messages: [], through: through, next: rest)
                var room = Self.replyBytes
                for source in sources {
                    let stop = try Self.read(source, of: partition, request, at: time, from: store, &room, into: &reply)
                    guard let stop else { continue }
                    reply.next = SyncRequest.Place(conversation: source.conversation, seq: stop)
                    break
                }
                return reply
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, reply in
            // Rows removed during the read must not look like the end of the data.
            let isWhole =
                !partition.isRetired
                && sources.allSatisfy {
                    partition.state.retention(of: $0.conversation, for: request.user).floor == $0.floor
                }
            var reply = reply
            reply.messages = reply.messages.filter { partition.state.shows($0, to: request.user) }
            finish(partition, isWhole ? request.answer(reply) : .failure(.unavailable))
        }
    }

    /// Returns the last seq read if the reply is full, or nil if the conversation is finished.
    private static func read(
        _ source: Source, of partition: PartitionID, _ request: SyncRequest, at time: Int64,
        from store: any NodeStore, _ room: inout Int, into reply: inout SyncReply
    ) throws(StoreError) -> UInt64? {
        guard !source.ranges.isEmpty else { return nil }
        let first = try store.lastSeq(
            partition: partition, conversation: source.conversation, sentBefore: request.after + 1)
        for range in source.ranges {
            var low = max(range.after, first)
            let high = range.through ?? low
            while low < high {
                let left = Int(request.limit) - reply.messages.count
                guard left > 0, room > 0 else { return low }
                let part = try store.messages(
                    partition: partition, conversation: source.conversation, at: time, after: low,
                    before: high + 1, descending: false, skip: 0, limit: left, maxBytes: room,
                    changesEnd: source.changesEnd)
                guard let last = part.last else { break }
                for item in part {
                    guard item.message.sentAt <= reply.through else { return nil }
                    reply.messages.append(item.message)
                    room -= item.message.payloadBytes
                }
                low = last.message.seq
            }
        }
        return nil
    }
}
