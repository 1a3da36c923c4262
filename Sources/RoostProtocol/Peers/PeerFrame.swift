public import NIOCore
public import RoostModel

/// What travels on an established link between two nodes. Each frame is one length-prefixed unit on the wire.
public enum PeerFrame: Sendable, Equatable {
    // Lane `control`.
    case swim(SwimMessage)
    case presence(PresenceMessage)
    case founding(FoundingMessage)
    /// Measures the round trip; `token` comes back unchanged.
    case linkPing(token: UInt64)
    case linkPong(token: UInt64)
    /// What the sender's wall clock shows, microseconds since 1970.
    case clock(wall: Int64)
    /// The nodes that the sender can relay to. Sent whenever its links change.
    case reaches([NodeID])
    /// The sender drains: it takes no leadership until this link ends.
    case draining
    case ring(RingMessage)
    /// `.rows` travels on lane `bulk`.
    case repair(RepairMessage)

    // Raft: appends on lane `bulk`, all else on `control`.
    case raft([RaftEnvelope])

    // Lane `bulk`.
    case propose([Proposal])
    case proposalResults([ProposalResult])
    case read([ReadCall])
    case readReplies([ReadReply])
    case open(OpenRequest)
    case opened([OpenReply])
    case unsubscribe([SubscriptionEnd])
    case deliver([DeliverBatch])
    case streamStatus([StreamStatus])
    case acks([AckBatch])
    /// To the leader of their conversations.
    case signals([TypingSignal])
    case typing([TypingNews])
    case receipts([ReceiptNews])
    case conversationNews([ConversationNews])
    /// Sessions of the user end with 4401.
    case revoked([UserID])
    /// Sessions whose tokens these refuse end with 4401.
    case tokensRevoked([UserRevocations])
    case relayed(RelayedFrame)
    /// A frame from a future version. See `LaterCommand`.
    case later

    /// The protocol version that introduced it. It is sent only once every node speaks that version.
    public var since: UInt16 { if case .later = self { PeerFrameCodec.later } else { 1 } }

    /// Whether a third node may forward it. Frames that depend on the state of a link stay on that link.
    public var mayBeRelayed: Bool {
        switch self {
        case .swim, .founding, .linkPing, .linkPong, .raft, .reaches, .draining, .clock, .repair, .ring, .relayed,
            .later:
            false
        case .presence, .propose, .proposalResults, .read, .readReplies, .open, .opened, .unsubscribe, .deliver,
            .streamStatus, .acks, .revoked, .tokensRevoked, .signals, .typing, .receipts, .conversationNews:
            true
        }
    }
}

/// A frame between two nodes that have lost their link, by way of one that has links with both.
public struct RelayedFrame: Sendable, Equatable {
    public var origin: NodeID
    public var target: NodeID
    /// Type and body of the frame, without its length.
    public var frame: ByteBuffer
    public init(origin: NodeID, target: NodeID, frame: ByteBuffer) {
        self.origin = origin
        self.target = target
        self.frame = frame
    }
}

extension RelayedFrame: WireValue {
    func encode(into buffer: inout ByteBuffer) { buffer.write(origin, target, frame) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        // Decoded or passed on before the turn ends.
        self.init(origin: try buffer.readNode(), target: try buffer.readNode(), frame: try buffer.readSharedBlob())
    }
}
