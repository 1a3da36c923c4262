internal import RoostCore

/// Ends the *rehearsal* with which a restored cluster begins. It is recorded in the ring, which is the list of the
/// cluster's nodes, because every node keeps a copy of that.
package struct TakeOverCommand: Sendable, Equatable, StoredCommand, WireEmpty {
    package init() {}

    package static let tag = CommandTag(220, "takeOver")
    package static var since: UInt16 { PeerFrameCodec.roost2 }
    package var home: HomePartition { .first }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var ring = state.ring else { return .rejected(.unavailable) }
        guard !ring.hasTakenOver else { return .done }
        ring.version += 1
        ring.hasTakenOver = true
        return ring.adopt(in: &state, into: &output)
    }
}
