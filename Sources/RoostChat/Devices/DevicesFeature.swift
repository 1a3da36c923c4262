enum DevicesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        RegisterDeviceCommand.self, SeeDevicesCommand.self, ForgetDevicesCommand.self, DropCursorsCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        DevicesRead.self, KnownDevicesRead.self, LastSeenRead.self, SessionRead.self,
    ]
    static let rows: [any TableRow.Type] = [DeviceRecord.self]
}
