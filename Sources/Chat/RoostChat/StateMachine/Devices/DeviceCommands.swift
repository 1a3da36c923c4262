package import RoostCore

/// Records a new device, or a new token for a known one.
package struct RegisterDeviceCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var device: DeviceID
    /// Messages sent before (HLC microseconds) are not for it; 0 for all.
    package var startAt: Int64
    package var token: TokenStamp?
    package init(user: UserID, device: DeviceID, startAt: Int64, token: TokenStamp? = nil) {
        (self.user, self.device, self.startAt, self.token) = (user, device, startAt, token)
    }

    package static let tag = CommandTag(4, "registerDevice")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package var isLimited: Bool { true }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.device, $0.startAt, $0.token) }, Self.init)
    }

    /// A known device keeps its start time and is marked as seen. At the limit, an expired device makes room.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let now = state.time(at: stamp)
        if let refusal = earlyAnswer(in: state, at: now) { return refusal }
        if let position = state.place(of: device, of: user) {
            state.see(position, of: user, token, at: now, into: &output)
            // A link has registered the device before its first session could choose a start time.
            state.changeDevices(of: user, into: &output) { record in
                guard record.device == device, record.origin?.awaitsStart == true else { return }
                record.startAt = startAt
                record.origin?.awaitsStart = false
            }
            return .done
        }
        var record = DeviceRecord(user: user, device: device, startAt: startAt, createdAt: now)
        if let token { _ = record.tokens.note(token, now: now / 1_000_000) }
        if state.devices(of: user).count >= state.limits.devicesPerUser, let oldest = expired(in: state, at: now) {
            state.forget(oldest, of: user, into: &output)
        }
        let position = state[user: user].devices.lowerBound { $0.device < device }
        state[user: user].devices.insert(record, at: position)
        output.changes.append(.write(record))
        return .done
    }

    /// Nil if the registration is allowed.
    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard let account = state[user: user].record else { return .rejected(.unknownUser) }
        if account.disabled { return .rejected(.accountDisabled) }
        if let token, !account.revocations.permits(token, on: device) { return .rejected(.tokenRevoked) }
        let devices = state[user: user].devices
        if devices.count < state.limits.devicesPerUser || state.place(of: device, of: user) != nil { return nil }
        return expired(in: state, at: now) == nil ? .rejected(.limitExceeded) : nil
    }

    /// The index of the least recently seen device, if it has expired.
    private func expired(in state: PartitionState, at now: Int64) -> Int? {
        let devices = state.devices(of: user)
        guard let oldest = devices.indices.min(by: { devices[$0].seenAt < devices[$1].seenAt }),
            now &- devices[oldest].seenAt > state.limits.deviceExpiry
        else { return nil }
        return oldest
    }
}

/// Devices with a session: they have been seen at the time of the entry.
package struct SeeDevicesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var devices: [DeviceSighting]
    package init(_ devices: [DeviceSighting]) { self.devices = devices }

    package static let tag = CommandTag(9, "seeDevices")
    package var home: HomePartition { devices.first.map { .of($0.user) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.devices }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for sighting in devices {
            guard let position = state.place(of: sighting.device, of: sighting.user) else { continue }
            state.see(position, of: sighting.user, at: state.time(at: stamp), into: &output)
        }
        return .done
    }
}

/// Removes devices, unless they have been seen since.
package struct ForgetDevicesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var devices: [DeviceSighting]
    package init(_ devices: [DeviceSighting]) { self.devices = devices }

    package static let tag = CommandTag(10, "forgetDevices")
    package var home: HomePartition { devices.first.map { .of($0.user) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.devices }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for sighting in devices {
            guard let position = state.place(of: sighting.device, of: sighting.user),
                state.devices(of: sighting.user)[position].seenAt <= sighting.seenAt
            else { continue }
            state.forget(position, of: sighting.user, into: &output)
        }
        return .done
    }
}

/// Drops the cursors of removed devices. Sent to every partition in their users' footprints.
package struct DropCursorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var devices: [DeviceSighting]
    package init(_ devices: [DeviceSighting]) { self.devices = devices }

    package static let tag = CommandTag(11, "dropCursors")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.devices }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.dropCursors(of: Dictionary(devices.map { ($0.user, [$0.device]) }, uniquingKeysWith: +), into: &output)
        return .done
    }
}
