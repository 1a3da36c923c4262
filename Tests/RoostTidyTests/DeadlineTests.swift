import Testing

/// A stamp may lie in the future, so the state machine sets and judges deadlines by `PartitionState.time`.
@Suite struct DeadlineTests {
    /// The files that use a stamp's value, and why that is no deadline.
    private static let allowed = [
        "CreateConversationCommand.swift": "the creation orders lists, and identifies its entry",
        "FileTable.swift": "it finds out whether the time has gone back",
        "PartitionState+Archive.swift": "an imported message must not come after later ones",
        "PartitionState+Conversations.swift": "the creation orders lists",
        "PartitionState+Queries.swift": "it compares stamps with each other",
        "PartitionState+Sending.swift": "`sentAt` orders messages",
        "PartitionState+Settings.swift": "a later time only makes lists repeat names for longer",
        "PartitionState+Snapshot.swift": "it stores the last stamp",
        "PartitionState+Time.swift": "it chooses between the stamp and the clock",
        "PushState.swift": "it looks for recent messages, and a later stamp only finds more",
        "PushSubscription.swift": "it is compared with `sentAt`, and lowered to the clock",
        "ReportCommands.swift": "the time of a report identifies its entry",
        "Restraint.swift": "it finds out whether the time has gone back",
        "ScheduledMessage.swift": "the time of a change is its version",
        "TouchConversationsCommand.swift": "a later time only makes lists repeat names for longer",
    ]

    @Test func commandsUseStampsOnlyToOrder() throws {
        let use = try Regex(#"\b(stamp|lastStamp)\b"#).wordBoundaryKind(.simple)
        let harmless = try Regex(#"stamp: (Int64|stamp)|time\(at: stamp\)|earlyAnswer\(in: state, at: stamp\)"#)
        var found: Set<String> = []
        for file in SourceTree.sources where file.module == "RoostChat" {
            guard
                file.code.contains(where: { $0.contains("func apply(to") || $0.contains("extension PartitionState") }),
                file.code.contains(where: { $0.replacing(harmless, with: "").contains(use) }),
                let name = file.path.split(separator: "/").last
            else { continue }
            found.insert(String(name))
        }
        #expect(found.symmetricDifference(Self.allowed.keys).sorted() == [])
    }
}
