package import RoostCore
internal import RoostModel

/// Registers a new device that a signed-in device has approved (linked), together with its token. This happens before
/// the token is handed out, so the device is listed, and can be removed, even if it never connects.
package struct RegisterLinkedDeviceCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var link: DeviceLink
    package var token: TokenStamp
    /// The proposing node's wall clock, in microseconds since 1970.
    package var time: Int64

    package init(of link: DeviceLink, token: TokenStamp, at time: Int64) {
        self.link = link
        self.token = token
        self.time = time
    }

    package static let tag = CommandTag(131, "registerLinkedDevice")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(link.user) }
    package var isLimited: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ ($0.link, $0.token, $0.time) }, Self.init) }

    /// The command is refused as `tokenRevoked` if the account no longer accepts the tokens that made and approved the
    /// link, and as `limitExceeded` if the user has too many devices.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let claim = link.claim, let approval = link.approval else { return .rejected(.invalid) }
        guard let account = state.account(link.user), link.isBacked(by: account, at: time) else {
            return .rejected(.tokenRevoked)
        }
        let former = state.devices(of: link.user).first { $0.device == claim.device }
        // If a device links itself, or a device from which it descends, the linked device keeps its former origin.
        // Otherwise it could cut itself off from the chain of devices that let it in.
        let isLoop = state.withLinkedDevices(claim.device, of: link.user).contains { $0 == approval.device }
        let origin = DeviceOrigin(
            name: claim.deviceName, linkedBy: isLoop ? former?.origin?.linkedBy : approval.device,
            awaitsStart: former == nil || former?.origin?.awaitsStart == true)
        let registration = RegisterDeviceCommand(user: link.user, device: claim.device, startAt: 0, token: token)
        let result = registration.apply(to: &state, stamp: stamp, into: &output)
        guard result == .done else { return result }
        state.changeDevices(of: link.user, into: &output) { if $0.device == claim.device { $0.origin = origin } }
        return .done
    }
}

/// Removes a device and all devices that it has linked, directly or through others. This takes a single log entry, so
/// none of them can link another device meanwhile.
package struct RemoveWithLinkedDevicesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// The caller's token, which is spared if one of the devices shares it.
    package var keptToken: UUID128?

    package init(of user: UserID, _ device: DeviceID, keeping keptToken: UUID128?) {
        self.user = user
        self.device = device
        self.keptToken = keptToken
    }

    package static let tag = CommandTag(132, "removeWithLinkedDevices")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.device, $0.keptToken) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for removed in state.withLinkedDevices(device, of: user) {
            let revocation = RevokeTokensCommand(user: user, .device(removed, keeping: keptToken))
            let result = revocation.apply(to: &state, stamp: stamp, into: &output)
            // Only the first revocation can be refused, because the other devices were found among the user's devices.
            guard result == .done else { return result }
        }
        return .done
    }
}
