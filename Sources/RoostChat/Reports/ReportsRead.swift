internal import RoostCore

/// For an operator: the partition's messages that were reported, the oldest report first.
package struct ReportsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    package typealias Answer = [MessageReport]
    static var tag: UInt8 { 31 }
    var home: HomePartition { .given }

    func answer(in replica: ReplicaView) -> ReadStep<Answer> { .answer(replica.state.reports) }
}
