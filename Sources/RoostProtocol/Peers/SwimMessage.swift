internal import NIOCore
public import RoostModel

public enum MemberStatus: UInt8, Sendable, Hashable, CaseIterable, WireTag {
    case alive = 0
    case suspect = 1
    case dead = 2
    /// It said goodbye: nobody waits for a timeout.
    case left = 3
    public var name: String { "\(self)" }
}

/// A claim about a node. Precedence: higher epoch, then higher incarnation, then left > dead > suspect > alive.
public struct MemberRumour: Sendable, Equatable {
    public var node: NodeID
    public var epoch: Epoch
    public var incarnation: UInt64
    public var status: MemberStatus
    /// `host:peer_port`, so that a node that never saw it can dial it.
    public var address: String
    /// Of a suspicion: who failed to reach the node, so that independent accusers can be counted (Lifeguard); else nil.
    public var accuser: NodeID?
    public init(
        node: NodeID, epoch: Epoch, incarnation: UInt64, status: MemberStatus, address: String, accuser: NodeID? = nil
    ) {
        self.node = node
        self.epoch = epoch
        self.incarnation = incarnation
        self.status = status
        self.address = address
        self.accuser = accuser
    }
}

extension MemberRumour: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.write(node, epoch, incarnation, status, address, accuser) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            node: try buffer.readNode(), epoch: try buffer.readVarint(), incarnation: try buffer.readVarint(),
            status: try buffer.readTag("member status"),
            address: try buffer.readText("address", max: WireBounds.name),
            accuser: try buffer.readOptional("accuser"))
    }
}

/// How far somebody's knowledge of a presence part goes.
public struct PresenceDigest: Sendable, Equatable, WireRecord {
    public var node: NodeID
    public var epoch: Epoch
    public var version: UInt64
    public init(node: NodeID, epoch: Epoch, version: UInt64) {
        self.node = node
        self.epoch = epoch
        self.version = version
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.epoch, $0.version) }, Self.init) }
}

/// SWIM's messages (Das, Gupta, Motivala 2002), with Lifeguard's nack (Dadgar, Phillips, Currey 2017).
public struct SwimMessage: FrameBody, Sendable, Equatable, WireRecord {
    public enum Body: Sendable, Equatable {
        case ping(sequence: UInt32)
        /// `target`: whose liveness is confirmed; the sender itself, or the node it probed for somebody.
        case ack(sequence: UInt32, target: NodeID)
        case pingRequest(sequence: UInt32, target: NodeID)
        /// The relay lives, but had no answer from the target in time.
        case nack(sequence: UInt32, target: NodeID)
        /// Everything the sender knows, in `rumours`; answered in kind where `reply`.
        case exchange(reply: Bool)
        /// A hash of all members that the sender knows. A receiver with a different hash starts an exchange.
        case summary(members: UInt64)
    }
    public var body: Body
    public var rumours: [MemberRumour]
    public var digests: [PresenceDigest]
    public init(body: Body, rumours: [MemberRumour] = [], digests: [PresenceDigest] = []) {
        self.body = body
        self.rumours = rumours
        self.digests = digests
    }

    static var tag: UInt8 { 0x10 }
    var frame: PeerFrame { .swim(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.body, $0.rumours, $0.digests) }, Self.init) }
}

extension SwimMessage.Body: WireValue {
    private enum Tag: UInt8, WireTag {
        case ping = 1
        case ack = 2
        case pingRequest = 3
        case nack = 4
        case exchange = 5
        case summary = 6
    }

    func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .ping(let sequence): buffer.write(Tag.ping, sequence)
        case .ack(let sequence, let target): buffer.write(Tag.ack, sequence, target)
        case .pingRequest(let sequence, let target): buffer.write(Tag.pingRequest, sequence, target)
        case .nack(let sequence, let target): buffer.write(Tag.nack, sequence, target)
        case .exchange(let reply): buffer.write(Tag.exchange, reply)
        case .summary(let members): buffer.write(Tag.summary, WireWord(members))
        }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("swim message", as: Tag.self) {
        case .ping: self = .ping(sequence: try buffer.read())
        case .ack: self = .ack(sequence: try buffer.read(), target: try buffer.read())
        case .pingRequest: self = .pingRequest(sequence: try buffer.read(), target: try buffer.read())
        case .nack: self = .nack(sequence: try buffer.read(), target: try buffer.read())
        case .exchange: self = .exchange(reply: try buffer.read())
        case .summary: self = .summary(members: try buffer.readFixed())
        }
    }
}
