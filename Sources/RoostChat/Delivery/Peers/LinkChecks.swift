package import RoostCore

/// Asks the other node for a sign of life on one lane, or gives it. See `LinkWatch`.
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

/// Comes through a relay, and says that the sender distrusts its link to the receiver.
struct DetourRequest: FrameBody, WireEmpty {
    static var tag: UInt8 { 0x1b }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .detour }
}
