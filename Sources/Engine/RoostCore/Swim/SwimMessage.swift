package import NIOCore

package enum MemberStatus: UInt8, Sendable, Hashable, CaseIterable, WireTag {
    case alive = 0
    case suspect = 1
    case dead = 2
    /// It said goodbye: nobody waits for a timeout.
    case left = 3
    package var name: String { "\(self)" }
}

/// A claim about a node. Precedence: higher epoch, then higher incarnation, then left > dead > suspect > alive.
package struct MemberRumour: Sendable, Equatable {
    package var node: NodeID
    package var epoch: Epoch
    package var incarnation: UInt64
    package var status: MemberStatus
    /// `host:peer_port`, so that a node that never saw it can dial it.
    package var address: String
    /// Of a suspicion: who failed to reach the node, so that independent accusers can be counted (Lifeguard); else nil.
    package var accuser: NodeID?
    package init(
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
    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(node, epoch, incarnation, status, address, accuser)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            node: try buffer.readNode(), epoch: try buffer.readVarint(), incarnation: try buffer.readVarint(),
            status: try buffer.readTag("member status"),
            address: try buffer.readText("address", max: WireBounds.name),
            accuser: try buffer.readOptional("accuser"))
    }
}

/// How far somebody's knowledge of a presence part goes.
package struct PresenceDigest: Sendable, Equatable, WireRecord {
    package var node: NodeID
    package var epoch: Epoch
    package var version: UInt64

    package static var fields: some WireFields<Self> { FieldList({ ($0.node, $0.epoch, $0.version) }, Self.init) }
}

/// SWIM's messages (Das, Gupta, Motivala 2002), with Lifeguard's nack (Dadgar, Phillips, Currey 2017).
package struct SwimMessage: Sendable, Equatable, WireRecord {
    package enum Body: Sendable, Equatable {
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
    package var body: Body
    package var rumours: [MemberRumour]
    package var digests: [PresenceDigest]
    package init(body: Body, rumours: [MemberRumour] = [], digests: [PresenceDigest] = []) {
        (self.body, self.rumours, self.digests) = (body, rumours, digests)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.body, $0.rumours, $0.digests) }, Self.init) }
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

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .ping(let sequence): buffer.write(Tag.ping, sequence)
        case .ack(let sequence, let target): buffer.write(Tag.ack, sequence, target)
        case .pingRequest(let sequence, let target): buffer.write(Tag.pingRequest, sequence, target)
        case .nack(let sequence, let target): buffer.write(Tag.nack, sequence, target)
        case .exchange(let reply): buffer.write(Tag.exchange, reply)
        case .summary(let members): buffer.write(Tag.summary, WireWord(members))
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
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
