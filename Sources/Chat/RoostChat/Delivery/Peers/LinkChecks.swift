package import RoostCore

/// A frame that asks the other node for a sign of life, or gives that sign. It checks one lane, which is one of the two
/// connections between a pair of nodes. `LinkWatch` sends these frames to detect links that have stopped working.
package struct LinkCheck: FrameBody, Sendable, Equatable, WireRecord {
    package var lane: PeerLane
    package var isAnswer: Bool

    package init(of lane: PeerLane, isAnswer: Bool) {
        self.lane = lane
        self.isAnswer = isAnswer
    }

    static var tag: UInt8 { 0x1a }
    var frame: PeerFrame { .linkCheck(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.lane, $0.isAnswer) }, Self.init) }
}

/// A frame that says that the sender distrusts its direct link to the receiver. A third node relays it.
struct DetourRequest: FrameBody, WireEmpty {
    static var tag: UInt8 { 0x1b }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .detour }
}
