internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// Removes devices not seen for `device_expiry_seconds`. The log records a device when it first connects, and then
/// about once per `sightingInterval` in which it is connected.
extension Partition {
    /// How long a recorded sighting stays fresh, in microseconds.
    var sightingInterval: Int64 { min(86_400_000_000, context.configuration.limits.deviceExpiry / 4) }

    /// Devices in one entry.
    private static let devicesAnEntry = 256
    private static let devicesASweep = 4_096

    /// Runs periodically on the leader. Lagging tables are safe: a device that was seen since is not forgotten.
    func sweepDevices() {
        guard isLeader, state.accountCount > 0 else { return }
        let place = devicePlace
        readState({ try $0.devices(after: place, limit: Self.devicesASweep) }) { $0.sweep($1) }
    }

    private func sweep(_ page: [DeviceSighting]) {
        guard isLeader else { return }
        let now = clusterTime
        // Remove nothing until this clock has been compared with a peer's.
        let expiry = removalTime.map { $0 - context.configuration.limits.deviceExpiry }
        var seen: [DeviceSighting] = []
        var expired: [DeviceSighting] = []
        devicePlace = page.count < Self.devicesASweep ? nil : page.last
        for sighting in page where sighting.seenAt < now - sightingInterval {
            if node.onCore({ $0.isOnline(sighting.user, sighting.device) }) {
                seen.append(sighting)
            } else if let expiry, sighting.seenAt < expiry {
                expired.append(sighting)
            }
            if seen.count + expired.count >= Self.devicesAnEntry {
                devicePlace = sighting
                break
            }
        }
        let partition = id
        node.onCore { [seen, expired] node in
            if !seen.isEmpty { node.proposeQuietly(Command(SeeDevicesCommand(seen)), partition: partition) }
            if !expired.isEmpty { node.proposeQuietly(Command(ForgetDevicesCommand(expired)), partition: partition) }
        }
    }

    /// Drops the devices' cursors in every partition. If that fails, a few unused rows remain.
    func dropCursors(of devices: [DeviceSighting]) {
        node.onCore { node in
            for index in 0..<node.partitionCount {
                node.proposeQuietly(Command(DropCursorsCommand(devices)), partition: PartitionID(UInt16(index)))
            }
        }
    }
}

extension Node {
    func isOnline(_ user: UserID, _ device: DeviceID) -> Bool {
        presence.sessions(of: user).contains { $0.entry.device == device }
    }

    /// Spreads the partitions over a minute, or over a tenth of the expiry time if that is shorter.
    func sweepDevices(tick: UInt64) {
        let period = max(10, min(600, UInt64(configuration.limits.deviceExpirySeconds)))
        for partition in partitionsDue(at: tick, period: period) {
            partition.onCore { $0.sweepDevices() }
        }
    }
}
