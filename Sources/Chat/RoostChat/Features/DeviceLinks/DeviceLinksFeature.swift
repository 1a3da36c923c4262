internal import RoostModel

/// Registers the commands, reads and tables with which a signed-in device lets a new device into the account. See
/// docs/internals/decisions/0077-linking-a-device.md.
enum DeviceLinksFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        DeviceLinkCommand.self, RegisterLinkedDeviceCommand.self, RemoveWithLinkedDevicesCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [DeviceLinkRead.self, DeviceOriginsRead.self]
    static let rows: [any TableRow.Type] = [DeviceLink.self]

    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        for link in state.deviceLinks where link.user == user {
            state.resident[DeviceLink.self].delete(link, into: &output)
        }
    }
}
