internal import RoostCore

// These extensions make the messages of `RoostCore`, such as those of Raft and SWIM, frames of the protocol between
// nodes.

extension SwimMessage: FrameBody {
    static var tag: UInt8 { 0x10 }
    var frame: PeerFrame { .swim(self) }
}

extension PresenceMessage: FrameBody {
    static var tag: UInt8 { 0x11 }
    static var mayBeRelayed: Bool { true }
    var frame: PeerFrame { .presence(self) }
}

extension FoundingMessage: FrameBody {
    static var tag: UInt8 { 0x12 }
    var frame: PeerFrame { .founding(self) }
}

extension RingMessage: FrameBody {
    static var tag: UInt8 { 0x19 }
    var frame: PeerFrame { .ring(self) }
}

extension RepairMessage: FrameBody {
    static var tag: UInt8 { 0x18 }
    var frame: PeerFrame { .repair(self) }
    var parts: [PeerFrame] {
        switch self {
        case .rows(let partition, let rows): rows.halves.map { Self.rows(partition: partition, rows: $0).frame }
        case .compacted(let partition, let base, let rows, let gone):
            rows.halves.map { Self.compacted(partition: partition, base: base, rows: $0, gone: gone).frame }
        default: []
        }
    }
}

extension RaftEnvelope: FrameItem {
    static var tag: UInt8 { 0x20 }
    static var mayBeRelayed: Bool { false }
    static func frame(_ items: [Self]) -> PeerFrame { .raft(items) }
}
