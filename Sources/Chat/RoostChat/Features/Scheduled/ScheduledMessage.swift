internal import NIOCore
package import RoostCore
package import RoostModel

/// A message that waits for its time, or that could not be sent then. Times are microseconds since 1970.
package struct ScheduledMessage: Sendable, Equatable, WireRecord, BinaryCodable {
    package struct Key: Sendable, Equatable, Comparable, WireRecord {
        package var sender: UserID
        package var conversation: ConversationID
        package var id: MessageID

        package init(sender: UserID, conversation: ConversationID, id: MessageID) {
            self.sender = sender
            self.conversation = conversation
            self.id = id
        }

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.sender, $0.conversation, $0.id) }, Self.init)
        }

        package static func < (a: Self, b: Self) -> Bool {
            (a.sender, a.conversation, a.id) < (b.sender, b.conversation, b.id)
        }
    }

    package static let maxOfUser: Int = 100
    /// The most bytes that one user's scheduled messages take in a partition, whose replicas keep them all in memory.
    package static let maxBytesOfUser: Int = 256 << 10
    /// The most bytes that all scheduled messages take in a partition. Further ones get `limit_exceeded`.
    package static let maxBytes: Int = 8 << 20

    /// The send to propose when the message is due. It has already passed the checks that a node makes before it
    /// proposes a send.
    package private(set) var send: SendCommand
    package var dueAt: Int64
    /// The id of the cluster under which the message may be sent. A restore changes the cluster's id, and may bring
    /// back messages that were sent already.
    package var cluster: UUID128
    /// Why the message was not sent. `ended` means that its time had passed when it was restored or imported.
    package var failure: Rejection?
    /// When the message last changed. The value rises with every change and so serves as a version: a decision about an
    /// earlier version has no effect.
    package var changedAt: Int64 = 0

    package init(_ given: SendCommand, dueAt: Int64, in cluster: UUID128) {
        // The content is copied, because a slice would keep a much larger buffer in memory.
        send = SendCommand(
            conversation: given.conversation, peer: nil, sender: given.sender, device: .server, id: given.id,
            type: given.type, content: ByteBuffer(buffer: given.content), order: .none, details: given.details)
        send.yieldsToTimer = given.yieldsToTimer
        self.dueAt = dueAt
        self.cluster = cluster
    }

    package var key: Key { send.scheduleKey }

    /// Roughly how much memory the message takes.
    var bytes: Int {
        let details = send.details.map { $0.chargedBytes + 16 * $0.mentions.count + ($0.meta?.readableBytes ?? 0) }
        return 512 + send.content.readableBytes + (details ?? 0)
    }

    /// Returns whether this message is sent before the other. UUIDs of version 7 rise with time, so messages that are
    /// due at the same time are sent in the order in which they were first written.
    package func isDue(before other: Self) -> Bool { (dueAt, send.id) < (other.dueAt, other.send.id) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.send, $0.dueAt, $0.cluster, $0.send.yieldsToTimer, $0.failure, $0.changedAt) }) {
            var message = Self($0, dueAt: $1, in: $2)
            // The message keeps every decoded field of the send, so that it encodes to the same bytes again. Only the
            // content is replaced by its copy.
            let copiedContent = message.send.content
            message.send = $0
            message.send.content = copiedContent
            message.send.yieldsToTimer = $3
            message.failure = $4
            message.changedAt = $5
            return message
        }
    }
}

extension ScheduledMessage: SortedRow {
    package static let table: CheckedTable = CheckedTable(
        78, "scheduled_messages", key: ["partition", "sender", "conversation", "id"], values: ["message"])

    package var keyCells: [Cell] { [.id(send.sender), .id(send.conversation), .id(send.id)] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(4) }
    package func precedes(_ other: Self) -> Bool { key < other.key }
}

extension SendCommand {
    package var scheduleKey: ScheduledMessage.Key { .init(sender: sender, conversation: conversation, id: id) }
}

extension PartitionState {
    /// The partition's scheduled messages, sorted by key.
    package var scheduledMessages: [ScheduledMessage] { resident[ScheduledMessage.self].rows }

    func scheduledMessages(of user: UserID) -> ArraySlice<ScheduledMessage> {
        let all = scheduledMessages
        return all[all.lowerBound { $0.send.sender < user }..<all.lowerBound { $0.send.sender <= user }]
    }

    func scheduledMessage(_ key: ScheduledMessage.Key) -> ScheduledMessage? {
        resident[ScheduledMessage.self].row(key, by: \.key)
    }

    /// Writes a new version of a scheduled message, or deletes it if `new` is nil, and tells the sender's sessions.
    mutating func setScheduled(_ key: ScheduledMessage.Key, to new: ScheduledMessage?, into output: inout ApplyOutput) {
        let former = scheduledMessage(key)
        if var new {
            new.changedAt = max(lastStamp, (former?.changedAt ?? 0) &+ 1)
            resident[ScheduledMessage.self].write(new, into: &output)
        } else if let former {
            resident[ScheduledMessage.self].delete(former, into: &output)
        }
        guard isMember(key.sender, of: key.conversation) else { return }
        journal.note(key.conversation, for: key.sender)
        output.news.append((key.conversation, [key.sender]))
    }

    mutating func dropScheduled(into output: inout ApplyOutput, where isMeant: (ScheduledMessage.Key) -> Bool) {
        for row in scheduledMessages where isMeant(row.key) {
            resident[ScheduledMessage.self].delete(row, into: &output)
        }
    }
}
