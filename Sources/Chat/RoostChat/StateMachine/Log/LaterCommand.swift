internal import RoostCore

/// A command from a future version, with which simulations test the version gate.
package struct LaterCommand: Sendable, Equatable, StoredCommand, WireEmpty {
    package init() {}

    package static let tag = CommandTag(255, "later")
    package static var since: UInt16 { PeerFrameCodec.later }
    package var home: HomePartition { .given }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        .done
    }
}
