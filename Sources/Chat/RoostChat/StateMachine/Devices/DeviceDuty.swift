extension StateLimits {
    /// How long the recorded time at which a device was last seen counts as recent, in microseconds.
    package var sightingInterval: Int64 { min(86_400_000_000, deviceExpiry / 4) }
}

/// A job of the partition's leader, which removes devices that have not been seen for `device_expiry_seconds`. The log
/// records a device when it first connects, and then about once per `sightingInterval` in which it is connected.
package struct DeviceDuty: Duty {
    package enum Answer: Sendable {
        case page([DeviceSighting])
        /// The devices of the page that have not been recorded as seen recently, and whether each is online now.
        case stale([DeviceSighting], areOnline: [Bool])
    }

    private static let devicesPerEntry = 256
    private static let devicesPerSweep = 4_096

    package let pace: DutyPace
    /// The device after which the sweep continues, or nil to start at the beginning.
    private var place: DeviceSighting?

    /// The duty runs once a minute, or once per tenth of the expiry time if that is shorter. The node spreads its
    /// partitions over that period.
    package init(expirySeconds: Int) { pace = .every(ticks: max(10, min(600, UInt64(expirySeconds)))) }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { !output.forgotten.isEmpty }

    package mutating func takeOver(from former: Self) { place = former.place }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied(let output):
            // The cursors of removed devices are dropped. If that fails, a few unused rows remain.
            effects += PartitionSet(output.forgotten.flatMap { state.footprint(of: $0.user).all }).all.map {
                .propose(Command(DropCursorsCommand(output.forgotten)), to: $0)
            }
        case .tick:
            guard state.accountCount > 0 else { return }
            // The tables may lag behind the log. That is safe, because `ForgetDevicesCommand` keeps a device that has
            // been seen since.
            effects.append(
                .lookUp(.asTheyAre, failed: nil) { [place, partition = state.partition] in
                    .page(try $0.devices(partition: partition, after: place, limit: Self.devicesPerSweep))
                })
        case .answered(.page(let page)):
            place = page.count < Self.devicesPerSweep ? nil : page.last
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
            if seen.count + expired.count >= Self.devicesPerEntry {
                place = sighting
                break
            }
        }
        return (seen, expired)
    }
}
