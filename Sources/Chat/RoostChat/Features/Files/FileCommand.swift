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

    package init(_ file: FileID, _ step: Step) { (self.file, self.step) = (file, step) }

    /// An announcement without name and preview, which decide nothing. Nil if there is nothing to strip.
    package var stripped: FileCommand? {
        guard case .announce(let attachment, let owner, let cost) = step, !attachment.name.isEmpty else { return nil }
        return FileCommand(file, .announce(Attachment(file: file, size: attachment.size), owner: owner, cost: cost))
    }

    /// Name, type and preview are read from the announcement.
    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        try tables.row(FileRecord.self, key: [.id(file)])?.keptEntry == entry.index ? .everything : .nothing
    }

    package static let tag = CommandTag(45, "file")
    package var home: HomePartition { .of(file) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.step) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let now = FileTable.Time(state.time, in: state)
        return state.resident[FileRecord.self].apply(self, index: state.appliedIndex, at: now, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.files.refusal(of: self, at: FileTable.Time(now, in: state)).map(CommandResult.rejected)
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
        FieldList({ ($0.file, $0.name, $0.type, $0.size, $0.width, $0.height, Widened($0.preview, Playback($0))) }) {
            Self(
                file: $0, name: $1, type: $2, size: $3, width: $4, height: $5, preview: $6.first,
                duration: $6.second?.milliseconds.map { Double($0) / 1_000 }, waveform: $6.second?.waveform)
        }
    }
}

/// The fields of an attachment since version 2. At least one is set.
private struct Playback: WireValue {
    let milliseconds: UInt32?
    let waveform: [UInt32]?

    init?(_ attachment: Attachment) {
        milliseconds = attachment.duration.flatMap { UInt32(exactly: ($0 * 1_000).rounded()) }
        waveform = attachment.waveform
        if milliseconds == nil, waveform == nil { return nil }
    }

    func encode(into buffer: inout ByteBuffer) { buffer.write(milliseconds, waveform) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        (milliseconds, waveform) = try (buffer.read(), buffer.read())
        if milliseconds == nil, waveform == nil { throw .invalid("playback") }
    }
}
