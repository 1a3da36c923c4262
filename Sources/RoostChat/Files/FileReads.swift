package import NIOCore
package import RoostCore
package import RoostModel

/// A stored file, if `reader` may read it. Otherwise `unknownFile`.
package struct FileRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var file: FileID
    package var reader: UserID
    package init(_ file: FileID, for reader: UserID) {
        self.file = file
        self.reader = reader
    }

    package typealias Answer = Attachment
    static var tag: UInt8 { 112 }
    var home: HomePartition { .of(file) }
    package var request: ReadRequest { .file(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.reader) }, Self.init) }
}

/// Up to `limit` of a partition's files, by id.
package struct FilesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var after: FileID?
    /// If not empty, only these files.
    package var among: [FileID]
    package static let limit = 256
    package init(after: FileID? = nil, among: [FileID] = []) {
        self.after = after
        self.among = among
    }

    package typealias Answer = [FileRecord]
    static var tag: UInt8 { 113 }
    var home: HomePartition { among.first.map { .of($0) } ?? .given }
    package var request: ReadRequest { .files(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.among) }, Self.init) }
}

/// What has become of messages that name a file. Their conversations are all in one partition.
package struct FileUsesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package enum Standing: UInt8, Sendable {
        case readable = 1
        /// Not for this reader.
        case hidden = 2
        /// There is no such message, but it may be on its way.
        case unsent = 3
        case gone = 4
    }

    package var file: FileID
    package var uses: [FileUse]
    /// Nil asks whether the messages exist for anybody.
    package var reader: UserID?
    package init(_ file: FileID, _ uses: [FileUse], for reader: UserID?) {
        self.file = file
        self.uses = uses
        self.reader = reader
    }

    package typealias Answer = [Standing]
    static var tag: UInt8 { 114 }
    var home: HomePartition { uses.first.map { .of($0.conversation) } ?? .given }
    package var request: ReadRequest { .fileUses(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.uses, $0.reader) }, Self.init) }
}

extension FileUsesRead.Standing: WireTag {}

/// Asks one node whether it has a synced copy of a file. If it has none, it begins to fetch one, first from `source`.
package struct FileCopyRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package enum Progress: UInt8, Sendable {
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
    package var request: ReadRequest { .fileCopy(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.record, $0.source) }, Self.init) }
}

extension FileCopyRead.Progress: WireTag {}

/// Asks one node for a block of its copy of a file. The answer is nil if it has none, or the block is damaged.
package struct FileBlockRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var file: FileID
    package var block: UInt32
    package init(_ file: FileID, block: UInt32) {
        self.file = file
        self.block = block
    }

    package typealias Answer = ByteBuffer?
    static var tag: UInt8 { 116 }
    var home: HomePartition { .of(file) }
    package var request: ReadRequest { .fileBlock(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.block) }, Self.init) }
}
