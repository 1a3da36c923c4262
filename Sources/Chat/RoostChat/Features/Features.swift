internal import RoostModel

/// A feature of the chat, such as polls or invites. It lives in the folder of its name, and lists there the commands,
/// reads and tables that it adds to a partition.
protocol Feature: SendableMetatype {
    static var commands: [any StoredCommand.Type] { get }
    static var reads: [any DeclaredRead.Type] { get }
    static var rows: [any TableRow.Type] { get }
    /// The feature's tables that have no type in `rows`. `RoostStorage` writes them with code of its own.
    static var tables: [CheckedTable] { get }
    /// The extensions with which the feature adds data or rules to messages.
    static var extensions: [any MessageExtension.Type] { get }
    /// Removes a deleted account's names, texts and secrets from the feature's tables. Every partition calls this,
    /// perhaps more than once. `ErasureTests` lists what may stay.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput)
    /// The first step of the work with which each leader makes the partitions agree after a restore or a recovery. Only
    /// a feature whose state spans partitions needs it.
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

/// The database lookups that belong to single features. Each feature declares its protocol in its own folder, and
/// `ChatStore` includes them all.
package protocol FeatureStores: BadgeStore, DirectSideStore, DirectoryStore, ErasureStore, FootprintStore, GroupStore,
    InviteStore, JournalStore, OwnerlessStore, PeopleStore, PushStore, ReadingStore, ReplacedChangeStore,
    RetentionStore, RevisionStore, SentTimeStore, TallyStore, ThreadStore
{}

/// The list of all features, and of what they add to a partition.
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
