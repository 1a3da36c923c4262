public import NIOCore
public import RoostModel

/// A stored file, if `reader` may read it. Otherwise `unknownFile`.
public struct FileRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var file: FileID
    public var reader: UserID
    public init(_ file: FileID, for reader: UserID) {
        self.file = file
        self.reader = reader
    }

    public typealias Answer = Attachment
    static var tag: UInt8 { 112 }
    var home: HomePartition { .of(file) }
    public var request: ReadRequest { .file(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.reader) }, Self.init) }
}

/// Up to `limit` of a partition's files, by id.
public struct FilesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var after: FileID?
    /// If not empty, only these files.
    public var among: [FileID]
    public static let limit = 256
    public init(after: FileID? = nil, among: [FileID] = []) {
        self.after = after
        self.among = among
    }

    public typealias Answer = [FileRecord]
    static var tag: UInt8 { 113 }
    var home: HomePartition { among.first.map { .of($0) } ?? .given }
    public var request: ReadRequest { .files(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.among) }, Self.init) }
}

/// What has become of messages that name a file. Their conversations are all in one partition.
public struct FileUsesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public enum Standing: UInt8, Sendable {
        case readable = 1
        /// Not for this reader.
        case hidden = 2
        /// There is no such message, but it may be on its way.
        case unsent = 3
        case gone = 4
    }

    public var file: FileID
    public var uses: [FileUse]
    /// Nil asks whether the messages exist for anybody.
    public var reader: UserID?
    public init(_ file: FileID, _ uses: [FileUse], for reader: UserID?) {
        self.file = file
        self.uses = uses
        self.reader = reader
    }

    public typealias Answer = [Standing]
    static var tag: UInt8 { 114 }
    var home: HomePartition { uses.first.map { .of($0.conversation) } ?? .given }
    public var request: ReadRequest { .fileUses(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.uses, $0.reader) }, Self.init) }
}

extension FileUsesRead.Standing: WireTag {}

/// Asks one node whether it has a synced copy of a file. If it has none, it begins to fetch one, first from `source`.
public struct FileCopyRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public enum Progress: UInt8, Sendable {
        case held = 1
        case fetching = 2
        case diskFull = 3
        case failed = 4
    }

    public var record: FileRecord
    public var source: NodeID
    public init(_ record: FileRecord, from source: NodeID) {
        self.record = record
        self.source = source
    }

    public typealias Answer = Progress
    static var tag: UInt8 { 115 }
    var home: HomePartition { .of(record.id) }
    public var request: ReadRequest { .fileCopy(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.record, $0.source) }, Self.init) }
}

extension FileCopyRead.Progress: WireTag {}

/// Asks one node for a block of its copy of a file. The answer is nil if it has none, or the block is damaged.
public struct FileBlockRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var file: FileID
    public var block: UInt32
    public init(_ file: FileID, block: UInt32) {
        self.file = file
        self.block = block
    }

    public typealias Answer = ByteBuffer?
    static var tag: UInt8 { 116 }
    var home: HomePartition { .of(file) }
    public var request: ReadRequest { .fileBlock(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.file, $0.block) }, Self.init) }
}
