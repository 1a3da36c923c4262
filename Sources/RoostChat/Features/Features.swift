internal import RoostModel

/// A part of the chat. It lives in the folder of its name, and lists there what it adds to a partition.
protocol Feature: SendableMetatype {
    static var commands: [any StoredCommand.Type] { get }
    static var reads: [any DeclaredRead.Type] { get }
    static var rows: [any TableRow.Type] { get }
    /// The tables of other rows, which RoostStorage writes by hand.
    static var tables: [CheckedTable] { get }
    /// What it adds to messages.
    static var extensions: [any MessageExtension.Type] { get }
    /// Removes a deleted account's names, texts and secrets from the feature's tables. Every partition calls it, perhaps
    /// more than once. `ErasureTests` lists what may stay.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput)
    /// If the feature's state spans partitions: the first step of what each leader does to make them agree after a
    /// restore or a recovery.
    static var reconciliation: ReconciliationStep? { get }
}

extension Feature {
    static var commands: [any StoredCommand.Type] { [] }
    static var reads: [any DeclaredRead.Type] { [] }
    static var rows: [any TableRow.Type] { [] }
    static var tables: [CheckedTable] { [] }
    static var extensions: [any MessageExtension.Type] { [] }
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {}
    static var reconciliation: ReconciliationStep? { nil }
}

/// The lookups of `ChatStore` that only one feature knows, and declares in its folder.
package protocol FeatureStores: BadgeStore, DirectSideStore, DirectoryStore, ErasureStore, FootprintStore, GroupStore,
    JournalStore, OwnerlessStore, PeopleStore, PushStore, ReadingStore, ReplacedChangeStore, RetentionStore,
    RevisionStore, TallyStore, ThreadStore
{}

package enum Features {
    static let all: [any Feature.Type] = [
        AccessFeature.self, AccountsFeature.self, ArchiveFeature.self, ClusterFeature.self, ConversationsFeature.self,
        CursorsFeature.self, DevicesFeature.self, FilesFeature.self, FootprintsFeature.self, KeysFeature.self,
        MessagesFeature.self, PushFeature.self, ReactionsFeature.self, ReportsFeature.self, RetentionFeature.self,
        SearchFeature.self, SyncFeature.self, WebhooksFeature.self, AnswersFeature.self, ListsFeature.self,
        ThreadsFeature.self, PollsFeature.self, PreviewsFeature.self, VoiceCallsFeature.self, ChangesFeature.self,
        RevisionsFeature.self, SignOnFeature.self, QuietFeature.self, IncomingHooksFeature.self, ButtonsFeature.self,
        AgentsFeature.self, AboveMarkFeature.self, TeamsFeature.self, SecurityFeature.self, DeletionFeature.self,
        NotificationsFeature.self, ScheduledFeature.self, NewsFeature.self, RemovalFeature.self,
        DeviceLinksFeature.self,
    ]

    package static let extensions: [any MessageExtension.Type] = all.flatMap { $0.extensions }

    static var commands: [any StoredCommand.Type] { all.flatMap { $0.commands } }
    package static var rows: [any TableRow.Type] { all.flatMap { $0.rows } }
    package static var tables: [CheckedTable] { all.flatMap { $0.tables } + rows.map { $0.table } }
}
