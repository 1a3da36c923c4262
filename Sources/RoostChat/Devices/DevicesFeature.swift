enum DevicesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        RegisterDeviceCommand.self, SeeDevicesCommand.self, ForgetDevicesCommand.self, DropCursorsCommand.self,
    ]
}
