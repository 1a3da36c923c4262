enum PushFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        PushSetupRead.self, PushRecipientsRead.self, ActiveDevicesRead.self, BadgesRead.self,
    ]
}
