package import NIOCore
public import RoostCore
package import RoostModel

/// One step in the life of a file. Every step may be applied twice.
package struct FileCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package enum Step: Sendable, Equatable {
        /// `cost` is the file's share of its owner's daily allowance, in microseconds of a day.
        case announce(Attachment, owner: UserID, cost: Int64)
        /// A node has all bytes. The first digest holds: a file never changes.
        case receive(digest: String)
        /// The bytes are durable.
        case store
        /// A message that names the file is about to be sent.
        case use(FileUse)
        /// These messages are gone. A file that is left without any is removed.
        case release([FileUse])
        /// The record of a removed file is no longer needed.
        case forget
    }

    package var file: FileID
    package var step: Step

    package init(_ file: FileID, _ step: Step) {
        self.file = file
        self.step = step
    }

    /// An announcement without name and preview, which decide nothing. Nil if there is nothing to strip.
    package var stripped: FileCommand? {
        guard case .announce(let attachment, let owner, let cost) = step, !attachment.name.isEmpty else { return nil }
        return FileCommand(file, .announce(Attachment(file: file, size: attachment.size), owner: owner, cost: cost))
    }

    package static let tag = CommandTag(45, "file")
    package var home: HomePartition { .of(file) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.step) }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.files.apply(self, index: state.appliedIndex, at: state.lastStamp, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.files.refusal(of: self, at: max(now, state.lastStamp)).map(CommandResult.rejected)
    }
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

/// What a partition keeps in memory about a file.
package struct FileRecord: Sendable, Equatable, WireRecord, BinaryCodable {
    package enum Stage: UInt8, Sendable {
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
    package var stage: Stage
    /// SHA-256 of the bytes, in hex. Empty until they are received.
    package var digest: String
    package var uses: [FileUse]

    package init(
        id: FileID, owner: UserID, size: UInt64, index: UInt64, createdAt: Int64, chargedUntil: Int64,
        stage: Stage = .announced, digest: String = "", uses: [FileUse] = []
    ) {
        self.id = id
        self.owner = owner
        self.size = size
        self.index = index
        self.createdAt = createdAt
        self.chargedUntil = chargedUntil
        self.stage = stage
        self.digest = digest
        self.uses = uses
    }

    /// The period of the allowance, in microseconds.
    package static let day: Int64 = 86_400_000_000
    package static let maxUses = 256

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.owner, $0.size, $0.index, $0.createdAt, $0.chargedUntil, $0.stage, $0.digest, $0.uses) },
            Self.init)
    }
}

extension FileCommand.Step: WireValue {
    private enum Tag: UInt8, WireTag {
        case announce = 1
        case receive = 2
        case store = 3
        case use = 4
        case release = 5
        case forget = 6
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .announce(let attachment, let owner, let cost): buffer.write(Tag.announce, attachment, owner, cost)
        case .receive(let digest): buffer.write(Tag.receive, digest)
        case .store: buffer.write(Tag.store)
        case .use(let use): buffer.write(Tag.use, use)
        case .release(let uses): buffer.write(Tag.release, uses)
        case .forget: buffer.write(Tag.forget)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("step of a file", as: Tag.self) {
        case .announce: self = .announce(try buffer.read(), owner: try buffer.read(), cost: try buffer.read())
        case .receive: self = .receive(digest: try buffer.read())
        case .store: self = .store
        case .use: self = .use(try buffer.read())
        case .release: self = .release(try buffer.read())
        case .forget: self = .forget
        }
    }
}

extension Attachment: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.file, $0.name, $0.type, $0.size, $0.width, $0.height, $0.preview) }, Self.init)
    }
}

extension FileRecord.Stage: WireTag {}
