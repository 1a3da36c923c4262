/// The last entry that a log has given up. Raft's log begins after it.
package struct RaftBase: Sendable, Equatable, WireRecord, BinaryCodable {
    /// 0 for a log that is whole.
    package var index: UInt64
    package var term: UInt64
    /// The last configuration entry up to `index`, if there was one.
    package var configuration: RaftEntry?
    package init(index: UInt64 = 0, term: UInt64 = 0, configuration: RaftEntry? = nil) {
        (self.index, self.term, self.configuration) = (index, term, configuration)
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.index, $0.term, $0.configuration) }, Self.init)
    }
}
