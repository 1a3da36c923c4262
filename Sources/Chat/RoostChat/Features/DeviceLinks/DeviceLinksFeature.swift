internal import RoostModel

/// Registers the commands, reads and tables with which a signed-in device lets a new device into the account.
///
/// A code has only 50 bits. Spending some on the number of the user's partition would make it easier to guess, and
/// asking every partition would let a stranger cause many reads. So a link lives in the partition of its code's hash.
/// No revocation looks for links: a link remembers the tokens that made and approved it, and each request checks them
/// against the account.
///
/// The new device is registered before its token is handed out, so removing a device with those that it has linked
/// cannot miss one that is just arriving. The token and its renewals are restricted to that device.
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
