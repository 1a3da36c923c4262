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
    /// The index of the log entry that announced the upload. That entry has the file's name, type and preview.
    package var index: UInt64
    /// When the upload was announced, in microseconds since 1970.
    package var createdAt: Int64
    /// The time at which the owner's daily upload allowance has recovered from this file and all earlier files.
    package var chargedUntil: Int64
    package var stage: Stage = .announced
    /// The SHA-256 digest of the file's bytes, in hex. It is empty until the bytes are received.
    package var digest: String = ""
    package var uses: [FileUse] = []

    /// The period of the upload allowance, in microseconds.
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

/// A message that attaches a file, or that was about to be sent with it.
package struct FileUse: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var sender: UserID
    package var message: MessageID
    /// The time of the last attempt to send the message, in microseconds since 1970. It is set when the log entry is
    /// applied.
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
