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
    /// These two limits hold in each partition, because its replicas keep all rows in memory.
    package static let maxBytesOfUser: Int = 256 << 10
    package static let maxBytes: Int = 8 << 20

    /// It has been screened already.
    package private(set) var send: SendCommand
    package var dueAt: Int64
    /// It is sent only under this id of the cluster. A restore changes the id, and may bring back what was sent.
    package var cluster: UUID128
    /// Why it was not sent. `ended` means that its time had passed when it was restored or imported.
    package var failure: Rejection?
    /// It rises with every change, so that a decision about an earlier version has no effect.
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

    /// Roughly the memory that it takes.
    var bytes: Int {
        let details = send.details.map { $0.chargedBytes + 16 * $0.mentions.count + ($0.meta?.readableBytes ?? 0) }
        return 512 + send.content.readableBytes + (details ?? 0)
    }

    /// Ids of version 7 rise with time, so messages with one time go in the order in which they were first written.
    package func isDue(before other: Self) -> Bool { (dueAt, send.id) < (other.dueAt, other.send.id) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.send, $0.dueAt, $0.cluster, $0.send.yieldsToTimer, $0.failure, $0.changedAt) }) {
            var message = Self($0, dueAt: $1, in: $2)
            // It keeps every field that was read, so that it is written alike, but with the copied content.
            (message.send, message.send.content) = ($0, message.send.content)
            (message.send.yieldsToTimer, message.failure, message.changedAt) = ($3, $4, $5)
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
    /// They are sorted by their keys.
    package var scheduledMessages: [ScheduledMessage] { resident[ScheduledMessage.self].rows }

    func scheduledMessages(of user: UserID) -> ArraySlice<ScheduledMessage> {
        let all = scheduledMessages
        return all[all.lowerBound { $0.send.sender < user }..<all.lowerBound { $0.send.sender <= user }]
    }

    func scheduledMessage(_ key: ScheduledMessage.Key) -> ScheduledMessage? {
        resident[ScheduledMessage.self].row(key, by: \.key)
    }

    /// Writes a new version of a row, or with nil deletes it, and tells the sender's sessions.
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
