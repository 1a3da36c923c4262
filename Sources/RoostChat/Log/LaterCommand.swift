internal import RoostCore

/// A command from a future version, with which simulations test the version gate.
package struct LaterCommand: Sendable, Equatable, StoredCommand, WireEmpty {
    package init() {}

    static var tag: CommandTag { .later }
    static var since: UInt16 { PeerFrameCodec.later }
    var home: HomePartition { .given }
}
