package import RoostCore
package import RoostModel

/// What a partition keeps in memory about a file.
package struct FileRecord: Sendable, Equatable, WireRecord, BinaryCodable {
    package enum Stage: UInt8, Sendable, WireTag {
        case announced = 1
        case received = 2
        case stored = 3
        case removed = 4
    }

    package var id: FileID
    package var owner: UserID
    package var size: UInt64
    /// The log entry that announced the file. It has name, type and preview.
    package var index: UInt64
    /// Microseconds since 1970.
    package var createdAt: Int64
    /// When the owner's allowance has recovered from this file and all before it.
    package var chargedUntil: Int64
    package var stage: Stage = .announced
    /// SHA-256 of the bytes, in hex. Empty until they are received.
    package var digest: String = ""
    package var uses: [FileUse] = []

    /// The period of the allowance, in microseconds.
    package static let day: Int64 = 86_400_000_000
    package static let maxUses = 256

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.owner, $0.size, $0.index, $0.createdAt, $0.chargedUntil, $0.stage, $0.digest, $0.uses) },
            Self.init)
    }
}

extension FileRecord: ResidentRow, EntryKeepingRow {
    package typealias Contents = FileTable
    package static let table = CheckedTable(26, "files", key: ["partition", "id"], values: ["record"])

    package var keptEntry: UInt64? { stage == .removed ? nil : index }
    package var keyCells: [Cell] { [.id(id)] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(2) }
}

/// A message that names a file, or was about to.
package struct FileUse: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var sender: UserID
    package var message: MessageID
    /// The last attempt to send it, in microseconds since 1970. Set by the log.
    package var claimedAt: Int64

    package init(conversation: ConversationID, sender: UserID, message: MessageID, claimedAt: Int64 = 0) {
        self.conversation = conversation
        self.sender = sender
        self.message = message
        self.claimedAt = claimedAt
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.sender, $0.message, $0.claimedAt) }, Self.init)
    }
}
