package import RoostCore
internal import RoostModel

extension Command {
    /// Returns the command that makes room for another device of a user, or nil if `devices` is empty. Devices that get
    /// pushes are evicted last, because their user would not notice that the pushes have ended. Apart from that, it
    /// evicts the device that has been away longest. If all are connected, it signs out the one with the oldest `seenAt`.
    /// - Parameters:
    ///   - recipient: the user's devices that get pushes, if there are any.
    ///   - token: the token of the new device, which stays valid.
    ///   - awaySince: returns when a device was last online, or nil if it is connected.
    package static func evicting(
        oneOf devices: [DeviceRecord], sparing recipient: PushRecipient?, keeping token: UUID128?,
        awaySince: (DeviceRecord) -> Int64?
    ) -> Command? {
        let pushed = Set(recipient?.devices.map(\.id) ?? [])
        let withoutPush = devices.filter { !pushed.contains($0.device) }
        let candidates = withoutPush.isEmpty ? devices : withoutPush
        let away = candidates.compactMap { record in awaySince(record).map { (record: record, since: $0) } }
        if let oldest = away.min(by: { $0.since < $1.since })?.record {
            let sighting = DeviceSighting(user: oldest.user, device: oldest.device, seenAt: oldest.seenAt)
            return Command(ForgetDevicesCommand([sighting]))
        }
        guard let oldest = candidates.min(by: { $0.seenAt < $1.seenAt }) else { return nil }
        return Command(RevokeTokensCommand(user: oldest.user, .device(oldest.device, keeping: token)))
    }
}
