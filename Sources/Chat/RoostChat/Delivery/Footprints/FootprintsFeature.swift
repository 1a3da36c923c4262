import RoostModel

/// Registers the commands, reads and tables of footprints. A user's footprint is the set of partitions in which they
/// have conversations.
enum FootprintsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [NoteFootprintsCommand.self, FootprintProgress.self]
    static let reads: [any DeclaredRead.Type] = [
        WithFootprint<AccountRead>.self, WithFootprint<SessionRead>.self, FootprintStageRead.self,
    ]
    static let rows: [any TableRow.Type] = [Footprint.self, FootprintProgress.self]

    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        guard !state[user: user].footprint.isEmpty else { return }
        output.changes.append(.delete(Footprint(of: user, state[user: user].footprint)))
        state[user: user].footprint = PartitionSet()
    }
}
