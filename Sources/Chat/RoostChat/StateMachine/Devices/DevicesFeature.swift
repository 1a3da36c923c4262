internal import RoostModel

/// Lists the commands, reads and rows of users' devices.
enum DevicesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        RegisterDeviceCommand.self, SeeDevicesCommand.self, ForgetDevicesCommand.self, DropCursorsCommand.self,
    ]
    static let reads: [any DeclaredRead.Type] = [
        DevicesRead.self, KnownDevicesRead.self, DeviceTokensRead.self, LastSeenRead.self, SessionRead.self,
    ]
    static let rows: [any TableRow.Type] = [DeviceRecord.self]

    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        // The rows are deleted directly. `PartitionState.forget` would have the devices' cursors dropped by a further
        // command, which would write the devices' names into other partitions' logs.
        output.changes += state.devices(of: user).map { .delete($0) }
        if !state.devices(of: user).isEmpty { state[user: user].devices = [] }
        if !state.limits.planted.contains(.cursorsOutliveAccount) { state.dropCursors(of: [user: []], into: &output) }
    }
}
