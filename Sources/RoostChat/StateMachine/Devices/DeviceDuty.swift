extension StateLimits {
    /// How long a recorded sighting of a device stays fresh, in microseconds.
    package var sightingInterval: Int64 { min(86_400_000_000, deviceExpiry / 4) }
}

/// Removes devices not seen for `device_expiry_seconds`. The log records a device when it first connects, and then
/// about once per `sightingInterval` in which it is connected.
package struct DeviceDuty: Duty {
    package enum Answer: Sendable {
        case page([DeviceSighting])
        /// Those of the page whose sighting is not fresh.
        case stale([DeviceSighting], areOnline: [Bool])
    }

    private static let devicesAnEntry = 256
    private static let devicesASweep = 4_096

    package let pace: DutyPace
    /// Where the sweep goes on; nil at the beginning.
    private var place: DeviceSighting?

    /// Spreads the partitions over a minute, or over a tenth of the expiry time if that is shorter.
    package init(expirySeconds: Int) { pace = .every(ticks: max(10, min(600, UInt64(expirySeconds)))) }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { !output.forgotten.isEmpty }

    package mutating func takeOver(from former: Self) { place = former.place }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied(let output):
            // Drops the devices' cursors. If that fails, a few unused rows remain.
            effects += PartitionSet(output.forgotten.flatMap { state.footprint(of: $0.user).all }).all.map {
                .propose(Command(DropCursorsCommand(output.forgotten)), to: $0)
            }
        case .tick:
            guard state.accountCount > 0 else { return }
            // Lagging tables are safe: a device that was seen since is not forgotten.
            effects.append(
                .lookUp(.asTheyAre, failed: nil) { [place, partition = state.partition] in
                    .page(try $0.devices(partition: partition, after: place, limit: Self.devicesASweep))
                })
        case .answered(.page(let page)):
            place = page.count < Self.devicesASweep ? nil : page.last
            let stale = page.filter { $0.seenAt < now.cluster - state.limits.sightingInterval }
            if !stale.isEmpty { effects.append(.findOnline(stale) { .stale(stale, areOnline: $0) }) }
        case .answered(.stale(let stale, let areOnline)):
            let expiry = now.removal.map { $0 - state.limits.deviceExpiry }
            let (seen, expired) = sort(stale, areOnline, expiry: expiry)
            if !seen.isEmpty { effects.append(.propose(Command(SeeDevicesCommand(seen)), to: state.partition)) }
            if !expired.isEmpty {
                effects.append(.propose(Command(ForgetDevicesCommand(expired)), to: state.partition))
            }
        }
    }

    private mutating func sort(
        _ stale: [DeviceSighting], _ areOnline: [Bool], expiry: Int64?
    ) -> (seen: [DeviceSighting], expired: [DeviceSighting]) {
        var seen: [DeviceSighting] = []
        var expired: [DeviceSighting] = []
        for (sighting, isOnline) in zip(stale, areOnline) {
            if isOnline {
                seen.append(sighting)
            } else if let expiry, sighting.seenAt < expiry {
                expired.append(sighting)
            }
            if seen.count + expired.count >= Self.devicesAnEntry {
                place = sighting
                break
            }
        }
        return (seen, expired)
    }
}
