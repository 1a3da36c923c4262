/// Lists the commands, reads and rows of push notifications.
enum PushFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        SubscribePushCommand.self, UnsubscribePushCommand.self, PushSetup.self, AdvancePushMarksCommand.self,
        AdvanceLineMarksCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        PushSetupRead.self, PushRecipientsRead.self, ActiveDevicesRead.self, BadgesRead.self, PushAttemptsRead.self,
        PushExemptionsRead.self, BadgeSourcesRead.self, PriorityBadgesRead.self,
    ]
    static let rows: [any TableRow.Type] = [PushSetup.self, PushMark.self, LineMarks.self]
    static var reconciliation: ReconciliationStep? { PushSetup.reconciliation }
}
