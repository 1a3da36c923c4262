package import RoostCore

/// What travels on an established link between two nodes. Each frame is one type that conforms to `FrameBody`, or a
/// list of a type that conforms to `FrameItem`.
package enum PeerFrame: Sendable, Equatable {
    // Lane `control`.
    case swim(SwimMessage)
    case presence(PresenceMessage)
    case founding(FoundingMessage)
    case linkPing(LinkPing)
    case linkPong(LinkPong)
    /// It travels on the lane that it names.
    case linkCheck(LinkCheck)
    case detour
    case clock(WallClock)
    case reaches(Reach)
    case draining
    case trace(TracedMessage)
    case ring(RingMessage)
    /// `.rows` travels on lane `bulk`.
    case repair(RepairMessage)
    /// Appends travel on lane `bulk`.
    case raft([RaftEnvelope])

    // Lane `bulk`.
    case propose([Proposal])
    case proposalResults([ProposalResult])
    case read([ReadCall])
    case witnessedRead([WitnessedRead])
    case readReplies([ReadReply])
    case open(OpenRequest)
    case witnessedOpen(WitnessedOpen)
    case opened([OpenReply])
    case unsubscribe([SubscriptionEnd])
    case deliver([DeliverBatch])
    case footprints([FootprintNews])
    case streamStatus([StreamStatus])
    case acks([AckBatch])
    case signals([UserSignal])
    case news([SessionNews])
    case newsBatches([NewsBatch])
    case voiceCalls([CallNews])
    case revoked(RevokedUsers)
    /// Sessions with one of these tokens end with 4401.
    case tokensRevoked([UserRevocations])
    case relayed(RelayedFrame)
    case later

    static let kinds: [any DeclaredFrame.Type] = [
        SwimMessage.self, PresenceMessage.self, FoundingMessage.self, LinkPing.self, LinkPong.self, WallClock.self,
        Reach.self, Draining.self, RingMessage.self, RepairMessage.self, RaftEnvelope.self, Proposal.self,
        ProposalResult.self, ReadCall.self, ReadReply.self, OpenRequest.self, OpenReply.self, SubscriptionEnd.self,
        DeliverBatch.self, StreamStatus.self, AckBatch.self, UserSignal.self, SessionNews.self, RevokedUsers.self,
        UserRevocations.self, RelayedFrame.self, TracedMessage.self, FootprintNews.self, LaterFrame.self,
        WitnessedRead.self, WitnessedOpen.self, CallNews.self, LinkCheck.self, DetourRequest.self, NewsBatch.self,
    ]

    func accept(_ visitor: inout some FrameVisitor) {
        switch self {
        case .swim(let body): visitor.visit(body)
        case .presence(let body): visitor.visit(body)
        case .founding(let body): visitor.visit(body)
        case .linkPing(let body): visitor.visit(body)
        case .linkPong(let body): visitor.visit(body)
        case .linkCheck(let body): visitor.visit(body)
        case .detour: visitor.visit(DetourRequest())
        case .clock(let body): visitor.visit(body)
        case .reaches(let body): visitor.visit(body)
        case .draining: visitor.visit(Draining())
        case .trace(let body): visitor.visit(body)
        case .ring(let body): visitor.visit(body)
        case .repair(let body): visitor.visit(body)
        case .raft(let items): visitor.visit(items)
        case .propose(let items): visitor.visit(items)
        case .proposalResults(let items): visitor.visit(items)
        case .read(let items): visitor.visit(items)
        case .witnessedRead(let items): visitor.visit(items)
        case .readReplies(let items): visitor.visit(items)
        case .open(let body): visitor.visit(body)
        case .witnessedOpen(let body): visitor.visit(body)
        case .opened(let items): visitor.visit(items)
        case .unsubscribe(let items): visitor.visit(items)
        case .deliver(let items): visitor.visit(items)
        case .footprints(let items): visitor.visit(items)
        case .streamStatus(let items): visitor.visit(items)
        case .acks(let items): visitor.visit(items)
        case .signals(let items): visitor.visit(items)
        case .news(let items): visitor.visit(items)
        case .newsBatches(let items): visitor.visit(items)
        case .voiceCalls(let items): visitor.visit(items)
        case .revoked(let body): visitor.visit(body)
        case .tokensRevoked(let items): visitor.visit(items)
        case .relayed(let body): visitor.visit(body)
        case .later: visitor.visit(LaterFrame())
        }
    }
}

/// Gets a frame's content with its static type, so that nothing is boxed and the codecs are specialised.
protocol FrameVisitor {
    mutating func visit<Body: FrameBody>(_ body: Body)
    mutating func visit<Item: FrameItem>(_ items: [Item])
}

/// What `DeclaredFrame` says about sending one frame.
package struct FrameTraits: FrameVisitor {
    package private(set) var since: UInt16 = PeerFrameCodec.oldest
    package private(set) var mayBeRelayed = false

    package init(_ frame: PeerFrame) { frame.accept(&self) }

    mutating func visit<Body: FrameBody>(_ body: Body) { (since, mayBeRelayed) = (body.since, Body.mayBeRelayed) }
    mutating func visit<Item: FrameItem>(_ items: [Item]) {
        (since, mayBeRelayed) = (items.reduce(since) { max($0, $1.since) }, Item.mayBeRelayed)
    }
}
