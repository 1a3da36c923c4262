enum MessagesFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        HistoryRead.self, BacklogRead.self, ReactionsRead.self, MessageRead.self, UnacknowledgedRead.self,
        BacklogSizesRead.self, OutlinesRead.self, ReportsRead.self,
    ]
}
