internal import RoostCore

/// For an operator: the partition's messages that were reported, the oldest report first.
package struct ReportsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 31 }

    package func answer(in replica: ReplicaView) -> ReadStep<[MessageReport]> { .answer(replica.state.reports) }
}
