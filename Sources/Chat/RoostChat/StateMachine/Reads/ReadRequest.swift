package import NIOCore
package import RoostCore

/// A query to a partition, with its answer type. Unless noted, the leader answers, and the answer counts only
/// with a proof of its leadership.
package protocol PartitionRead: Sendable, Equatable, WireValue {
    associatedtype Answer: Sendable, WireValue
    var request: ReadRequest { get }
    /// The reader's rights in open groups. Only a read that stores this property can have any. It is not among the
    /// read's fields, because `ReadRequest` encodes it.
    var rights: OpenGroupRights { get set }
    func answer(in replica: ReplicaView) -> ReadStep<Answer>
}

/// An answer on the wire: its bytes, or a refusal.
package typealias ReadAnswer = Result<ByteBuffer, Rejection>

extension PartitionRead {
    package var rights: OpenGroupRights {
        get { .membership }
        set {}
    }

    /// Returns the read for a reader with these rights, if it is of a kind that heeds them.
    package func with(_ rights: OpenGroupRights) -> Self {
        var read = self
        read.rights = rights
        return read
    }

    package func answer(_ answer: Answer) -> ReadAnswer {
        // This is large enough for most answers, to avoid regrowing.
        var buffer = ByteBufferAllocator().buffer(capacity: 1_024)
        answer.encode(into: &buffer)
        return .success(buffer)
    }

    package static func decode(_ answer: ByteBuffer) throws(PeerCodecError) -> Answer {
        var answer = answer
        return try answer.readWhole()
    }

    package func result(_ answer: ReadAnswer) -> Result<Answer, Rejection> {
        answer.flatMap { bytes in
            Result { () throws(PeerCodecError) in try Self.decode(bytes) }.mapError { _ in .unavailable }
        }
    }

    fileprivate func equals(_ other: any PartitionRead) -> Bool { self == other as? Self }
}

/// One kind of read: its fields, its encoding, and how it is answered. Its feature lists it.
protocol DeclaredRead: PartitionRead {
    /// The first byte of an encoded read. Never reuse a number.
    static var tag: UInt8 { get }
    /// The protocol version that introduced it, if that is not the oldest. It is sent only once every node speaks that
    /// version.
    static var since: UInt16 { get }
    /// Whether `roost backup` and `roost export` may ask it through the admin port.
    static var isExport: Bool { get }
    /// The partition to ask. By default the caller names it.
    var home: HomePartition { get }
    var needs: StateNeeds { get }
    func audience(in state: PartitionState) -> ReadAudience
}

extension DeclaredRead {
    static var since: UInt16 { PeerFrameCodec.oldest }
    static var isExport: Bool { false }
    var home: HomePartition { .given }
    var needs: StateNeeds { StateNeeds() }
    func audience(in state: PartitionState) -> ReadAudience { .provenLeader }
    package var request: ReadRequest { ReadRequest(declared: self) }

    fileprivate func encodedAnswer(in replica: ReplicaView) -> ReadStep<ByteBuffer> {
        answer(in: replica).then { ReadStep(self.answer($0)) }
    }
}

/// A read that a node answers before any partition sees it.
protocol NodeRead: DeclaredRead {}

extension NodeRead {
    package func answer(in replica: ReplicaView) -> ReadStep<Answer> { .refuse(.invalid) }
}

/// Who may answer a read.
package enum ReadAudience: Sendable {
    case provenLeader
    /// A replica that believes it leads.
    case leader
    case anyReplica
}

/// A read of any kind.
package struct ReadRequest: Sendable, Equatable, CustomStringConvertible {
    fileprivate let declared: any DeclaredRead

    package var read: any PartitionRead { declared }
    package var since: UInt16 { type(of: declared).since }
    package var isExport: Bool { type(of: declared).isExport }
    /// Whether it is a `NodeRead`.
    package var isForNode: Bool { ReadTag.nodeReads[Int(type(of: declared).tag)] }
    package var needs: StateNeeds { declared.needs }
    package var description: String { "\(declared)" }

    /// Returns the read for a cluster that speaks `version`, or nil if it has to wait for the upgrade.
    package func spoken(in version: UInt16) -> ReadRequest? {
        guard since <= version else { return nil }
        return version < PeerFrameCodec.roost2 ? ReadRequest(declared: declared.with(.membership)) : self
    }

    /// Nil if it does not follow from the read.
    package func partition(count: Int) -> PartitionID? { declared.home.among(count) }
    package func audience(in state: PartitionState) -> ReadAudience { declared.audience(in: state) }
    package func answer(in replica: ReplicaView) -> ReadStep<ByteBuffer> { declared.encodedAnswer(in: replica) }

    package static func == (a: Self, b: Self) -> Bool { a.declared.equals(b.declared) }
}

/// Finds a type of read by its tag.
struct ReadTag: RawRepresentable, CustomStringConvertible {
    /// Both tables have an element for every tag.
    private static let kinds: [(any DeclaredRead.Type)?] = {
        var kinds: [(any DeclaredRead.Type)?] = Array(repeating: nil, count: 256)
        for feature in Features.all { for kind in feature.reads { kinds[Int(kind.tag)] = kind } }
        return kinds
    }()
    fileprivate static let nodeReads: [Bool] = kinds.map { $0 is any NodeRead.Type }

    let kind: any DeclaredRead.Type
    var rawValue: UInt8 { kind.tag }
    var description: String { "\(kind)" }

    init?(rawValue: UInt8) {
        guard let kind = Self.kinds[Int(rawValue)] else { return nil }
        self.kind = kind
    }
}

extension ReadRequest: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        let kind = type(of: declared)
        assert(ReadTag(rawValue: kind.tag)?.kind == kind, "no feature lists \(kind), or its tag is taken")
        declared.rights.encodeAsPrefix(into: &buffer)
        buffer.writeByte(kind.tag)
        declared.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        if let tag = try buffer.readTag("read", as: FirstByte.self).tag {
            declared = try tag.kind.init(reading: &buffer)
            return
        }
        let rights: OpenGroupRights = try buffer.read()
        declared = try buffer.readTag("read", as: ReadTag.self).kind.init(reading: &buffer).with(rights)
        guard declared.rights != .membership else { throw .invalid("rights") }
    }

    /// The first byte of an encoded read.
    private struct FirstByte: RawRepresentable, CustomStringConvertible {
        /// The read's tag, or nil if the reader's rights come first.
        let tag: ReadTag?
        var rawValue: UInt8 { tag?.rawValue ?? OpenGroupRights.prefix }
        var description: String { tag?.description ?? "rights" }

        init?(rawValue: UInt8) {
            tag = ReadTag(rawValue: rawValue)
            guard tag != nil || rawValue == OpenGroupRights.prefix else { return nil }
        }
    }
}
