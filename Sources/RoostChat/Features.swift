/// A part of the chat. It lives in the folder of its name, and lists there what it adds to a partition.
protocol Feature: SendableMetatype {
    static var commands: [any StoredCommand.Type] { get }
    static var reads: [any DeclaredRead.Type] { get }
}

extension Feature {
    static var commands: [any StoredCommand.Type] { [] }
    static var reads: [any DeclaredRead.Type] { [] }
}

/// What leaders' duties read from the tables of their partition.
package protocol DutyTables: DeviceTables, ExpiryTables, FeedTables, PushTables, RetentionTables {}

enum Features {
    static let all: [any Feature.Type] = [
        AccountsFeature.self, ArchiveFeature.self, ClusterFeature.self, ConversationsFeature.self, CursorsFeature.self,
        DevicesFeature.self, FilesFeature.self, KeysFeature.self, MessagesFeature.self, PushFeature.self,
        ReactionsFeature.self, ReportsFeature.self, RetentionFeature.self, SearchFeature.self, SyncFeature.self,
        WebhooksFeature.self,
    ]

    static var commands: [any StoredCommand.Type] { all.flatMap { $0.commands } }
}
