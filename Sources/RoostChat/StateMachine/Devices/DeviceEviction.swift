package import RoostCore
internal import RoostModel

extension Command {
    /// Returns the command that makes room for another device of a user, or nil if `devices` is empty. It evicts the
    /// device that has been away longest. If all are connected, it signs out the one with the oldest `seenAt`.
    /// - Parameters:
    ///   - token: the token of the new device, which stays valid.
    ///   - awaySince: returns when a device was last online, or nil if it is connected.
    package static func evicting(
        oneOf devices: [DeviceRecord], keeping token: UUID128?, awaySince: (DeviceRecord) -> Int64?
    ) -> Command? {
        let away = devices.compactMap { record in awaySince(record).map { (record: record, since: $0) } }
        if let oldest = away.min(by: { $0.since < $1.since })?.record {
            let sighting = DeviceSighting(user: oldest.user, device: oldest.device, seenAt: oldest.seenAt)
            return Command(ForgetDevicesCommand([sighting]))
        }
        guard let oldest = devices.min(by: { $0.seenAt < $1.seenAt }) else { return nil }
        return Command(RevokeTokensCommand(user: oldest.user, .device(oldest.device, keeping: token)))
    }
}
