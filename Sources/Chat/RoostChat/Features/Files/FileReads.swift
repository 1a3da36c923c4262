package import NIOCore
package import RoostCore
package import RoostModel

/// Reads the name, type and other details of a stored file. The read is refused as `unknownFile` unless `reader` may
/// read the file.
package struct FileRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var file: FileID
    package var reader: UserID
    package var rights: OpenGroupRights = .membership
    package init(_ file: FileID, for reader: UserID) {
        self.file = file
        self.reader = reader
    }

    static var tag: UInt8 { 112 }
    var home: HomePartition { .of(file) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.reader) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Attachment> {
        guard let record = replica.state.files[file], record.stage == .stored else { return .refuse(.unknownFile) }
        let partition = replica.partition
        return UseInquiry(record, for: reader, with: rights, partitions: replica.state.limits.partitions).completed()
            .then {
                inquiry in
                let found = inquiry.found
                // A file can be read by whoever may read a message that attaches it, and by its uploader until it is
                // sent.
                let isUnsent = record.uses.isEmpty || found.contains { $0.standing == .unsent }
                guard found.contains(where: { $0.standing == .readable }) || reader == record.owner && isUnsent else {
                    return .refuse(found.count < record.uses.count ? .unavailable : .unknownFile)
                }
                return record.announcement(in: partition, for: reader)
            }
    }
}

/// Reads the details of a stored file as its uploader announced them, for a backup. The read is refused as
/// `unknownFile` if the file is not stored.
package struct AnnouncementRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var file: FileID
    package init(of file: FileID) { self.file = file }

    static var tag: UInt8 { 117 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(file) }
    package static var fields: some WireFields<Self> { FieldList({ $0.file }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Attachment> {
        guard let record = replica.state.files[file], record.stage == .stored else { return .refuse(.unknownFile) }
        return record.announcement(in: replica.partition, for: .everybody)
    }
}

extension FileRecord {
    fileprivate func announcement(in partition: PartitionID, for reader: UserID) -> ReadStep<Attachment> {
        .lookUp(for: reader, .messages(in: [])) {
            try $0.entry(partition: partition, index: index)
        } then: { entry, replica in
            guard replica.state.files[id]?.stage == .stored else { return .refuse(.unknownFile) }
            guard let command = entry?.stamped?.command.as(FileCommand.self),
                case .announce(let attachment, _, _) = command.step
            else { return .refuse(.unavailable) }
            return .answer(attachment)
        }
    }
}

/// Reads the records of up to `limit` of a partition's files, in the order of their ids.
package struct FilesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var after: FileID?
    /// The files to read. If the list is empty, the read returns the files after `after`.
    package var among: [FileID]
    package static let limit = 256
    package init(after: FileID? = nil, among: [FileID] = []) {
        self.after = after
        self.among = among
    }

    static var tag: UInt8 { 113 }
    static var isExport: Bool { true }
    var home: HomePartition { among.first.map { .of($0) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.among) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[FileRecord]> {
        let files = replica.state.files
        return .answer(
            among.isEmpty
                ? files.page(after: after, limit: Self.limit) : among.prefix(Self.limit).compactMap { files[$0] })
    }
}

/// Reads what has become of the messages that attach a file. Their conversations must all be in one partition.
package struct FileUsesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package enum Standing: UInt8, Sendable, WireTag {
        case readable = 1
        /// The reader cannot see the message, or this replica has not found it.
        case hidden = 2
        /// There is no such message, but it may be on its way.
        case unsent = 3
        case gone = 4
    }

    package var file: FileID
    package var uses: [FileUse]
    /// The user who wants to read the file. With nil, the read asks whether the messages exist for anybody.
    package var reader: UserID?
    package var rights: OpenGroupRights = .membership
    package init(_ file: FileID, _ uses: [FileUse], for reader: UserID?) {
        self.file = file
        self.uses = uses
        self.reader = reader
    }

    static var tag: UInt8 { 114 }
    var home: HomePartition { uses.first.map { .of($0.conversation) } ?? .given }
    var needs: StateNeeds { .conversations(uses.map(\.conversation), for: reader) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.uses, $0.reader) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Standing]> {
        // Without a reader, the time is 0, so that no message counts as expired. A file must be removed only because of
        // what the log says, never because of a clock.
        let state = replica.state
        let partition = replica.partition
        let time = reader == nil ? 0 : replica.time
        @Sendable func browser(of use: FileUse, in replica: ReplicaView) -> ConversationReader? {
            reader.flatMap { replica.browser(of: use.conversation, for: $0, with: rights) }
        }
        let wanted = uses.prefix(FileRecord.maxUses).map { use in
            let member: UserID? = browser(of: use, in: replica) == nil ? reader : nil
            return (
                use: use,
                known: AvatarOwner(use)?.standing(of: file, in: state)
                    ?? state.standing(ofScheduled: file, use, for: reader),
                isStranger: member.map { $0 != use.sender && state.readableRanges($0, use.conversation).isEmpty }
                    ?? false, changesEnd: member.map { state.changesEnd(for: $0, in: use.conversation) } ?? .max
            )
        }
        return .lookUp(for: reader, .messages(in: uses.map(\.conversation))) { store in
            try wanted.map { use, known, isStranger, changesEnd -> (seq: UInt64?, Standing) in
                if let known { return (nil, known) }
                guard !isStranger,
                    let seq = try store.seq(of: use.message, by: use.sender, in: use.conversation, partition: partition)
                else { return (nil, isStranger ? .hidden : .unsent) }
                let page = try store.page(
                    MessageQuery(
                        partition: partition, conversation: use.conversation, wanted: .messages(for: nil), at: time,
                        after: seq - 1, before: seq + 1, limit: 1, maxBytes: .max, changesEnd: changesEnd))
                let isNamed = page.messages.first?.message.usedFiles.contains(file)
                return (seq, isNamed == nil || page.isBehind ? .hidden : isNamed == true ? .readable : .gone)
            }
        } then: { found, replica in
            // If the replica was removed from this node meanwhile, its tables may be empty, which says nothing about
            // the messages.
            guard !replica.isGone else { return .refuse(.unavailable) }
            return .answer(
                zip(uses, found).map { use, found in
                    guard let seq = found.seq else { return found.1 }
                    if seq <= replica.state.retention(of: use.conversation).floor { return .gone }
                    let canRead: Bool? =
                        browser(of: use, in: replica)?.canRead(seq)
                        ?? reader.map { replica.state.canRead($0, use.conversation, seq) }
                    return canRead == false ? .hidden : found.1
                })
        }
    }
}

/// Asks one node whether it has a copy of a file that is synced to disk. If the node has none, it begins to fetch a
/// copy, and tries `source` first.
package struct FileCopyRead: Sendable, Equatable, NodeRead, WireRecord {
    package enum Progress: UInt8, Sendable, WireTag {
        case held = 1
        case fetching = 2
        case diskFull = 3
        case failed = 4
    }

    package var record: FileRecord
    package var source: NodeID
    package init(_ record: FileRecord, from source: NodeID) {
        self.record = record
        self.source = source
    }

    package typealias Answer = Progress
    static var tag: UInt8 { 115 }
    var home: HomePartition { .of(record.id) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.record, $0.source) }, Self.init) }
}

/// Asks one node for a block of its copy of a file. The result is nil if the node has no copy, or the block is damaged.
package struct FileBlockRead: Sendable, Equatable, NodeRead, WireRecord {
    package var file: FileID
    package var block: UInt32
    package init(_ file: FileID, block: UInt32) {
        self.file = file
        self.block = block
    }

    package typealias Answer = ByteBuffer?
    static var tag: UInt8 { 116 }
    var home: HomePartition { .of(file) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.block) }, Self.init) }
}
