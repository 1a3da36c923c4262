package import RoostCore

/// Moves the cursor of a *feed*, which is a named reader of a partition's log, such as a webhook. A cursor never goes
/// back.
package struct AdvanceFeedCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var name: String
    /// The index up to which the feed has handled all entries. Nil starts a new feed at this command's own entry.
    package var index: UInt64?
    package var partition: PartitionID
    package init(_ name: String, to index: UInt64?, in partition: PartitionID) {
        self.name = name
        self.index = index
        self.partition = partition
    }

    package static let tag = CommandTag(35, "advanceFeed")
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.name, $0.index, $0.partition) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let index = index.map { min($0, state.appliedIndex) }
        var cursor = state.feed(name) ?? FeedCursor(name: name, index: index ?? state.appliedIndex)
        cursor.index = max(cursor.index, index ?? 0)
        state.resident[FeedCursor.self].write(cursor, into: &output)
        return .done
    }
}

/// Pauses or resumes a feed. Its cursor stays where it is.
package struct PauseFeedCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var name: String
    /// Why the feed is paused, in words for operators. Nil resumes the feed.
    package var reason: String?
    package var partition: PartitionID
    package init(_ name: String, because reason: String?, in partition: PartitionID) {
        self.name = name
        self.reason = reason
        self.partition = partition
    }

    package static let tag = CommandTag(36, "pauseFeed")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.name, $0.reason, $0.partition) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        var cursor = state.feed(name) ?? FeedCursor(name: name, index: state.appliedIndex)
        cursor.pauseReason = reason
        if reason == nil { output.resumed.append(name) }
        state.resident[FeedCursor.self].write(cursor, into: &output)
        return .done
    }
}
