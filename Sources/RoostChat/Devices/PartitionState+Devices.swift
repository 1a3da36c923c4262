internal import RoostModel

/// A user's devices. A device keeps its backlog until it has been away for `deviceExpiry`, and may be removed after
/// that. It is evicted earlier only by `Entrance.makeRoom`.
extension PartitionState {
    /// A known device keeps its start time and is marked as seen. At the limit, an expired device makes room.
    mutating func registerDevice(
        _ command: RegisterDeviceCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        if let refusal = refusal(ofRegistering: command, at: stamp) { return refusal }
        if let position = place(of: command.device, of: command.user) {
            see(position, of: command.user, command.token, at: stamp, into: &output)
            return .done
        }
        var record = DeviceRecord(
            user: command.user, device: command.device, startAt: command.startAt, createdAt: stamp)
        if let token = command.token { _ = record.tokens.note(token, now: stamp / 1_000_000) }
        let devices = self[user: record.user].devices
        if devices.count >= limits.devicesPerUser, let oldest = expired(devices, at: stamp) {
            forget(oldest, of: record.user, into: &output)
        }
        let position = self[user: record.user].devices.lowerBound { $0.device < record.device }
        self[user: record.user].devices.insert(record, at: position)
        output.changes.append(.device(record))
        return .done
    }

    /// Nil if the registration is allowed.
    func refusal(ofRegistering command: RegisterDeviceCommand, at stamp: Int64) -> CommandResult? {
        guard let account = self[user: command.user].record else { return .rejected(.unknownUser) }
        if account.disabled { return .rejected(.accountDisabled) }
        if let token = command.token, !account.revocations.permits(token, on: command.device) {
            return .rejected(.tokenRevoked)
        }
        let devices = self[user: command.user].devices
        if devices.count < limits.devicesPerUser || place(of: command.device, of: command.user) != nil { return nil }
        return expired(devices, at: stamp) == nil ? .rejected(.limitExceeded) : nil
    }

    /// The index of the least recently seen device, if it has expired.
    private func expired(_ devices: [DeviceRecord], at stamp: Int64) -> Int? {
        guard let oldest = devices.indices.min(by: { devices[$0].seenAt < devices[$1].seenAt }),
            stamp &- devices[oldest].seenAt > limits.deviceExpiry
        else { return nil }
        return oldest
    }

    mutating func seeDevices(_ sightings: [DeviceSighting], at stamp: Int64, into output: inout ApplyOutput) {
        for sighting in sightings {
            guard let position = place(of: sighting.device, of: sighting.user) else { continue }
            see(position, of: sighting.user, at: stamp, into: &output)
        }
    }

    mutating func forgetDevices(_ sightings: [DeviceSighting], into output: inout ApplyOutput) {
        for sighting in sightings {
            guard let position = place(of: sighting.device, of: sighting.user),
                devices(of: sighting.user)[position].seenAt <= sighting.seenAt
            else { continue }
            forget(position, of: sighting.user, into: &output)
        }
    }

    private mutating func see(
        _ position: Int, of user: UserID, _ token: TokenStamp? = nil, at stamp: Int64, into output: inout ApplyOutput
    ) {
        var record = devices(of: user)[position]
        let isNew = token.map { record.tokens.note($0, now: stamp / 1_000_000) } ?? false
        guard isNew || record.seenAt < stamp else { return }
        record.seenAt = max(record.seenAt, stamp)
        self[user: user].devices[position] = record
        output.changes.append(.device(record))
    }

    mutating func forget(_ position: Int, of user: UserID, into output: inout ApplyOutput) {
        let record = self[user: user].devices.remove(at: position)
        output.changes.append(.deviceForgotten(user: user, device: record.device))
        output.forgotten.append(DeviceSighting(user: user, device: record.device, seenAt: record.seenAt))
    }

    func place(of device: DeviceID, of user: UserID) -> Int? {
        let devices = devices(of: user)
        let position = devices.lowerBound { $0.device < device }
        return position < devices.count && devices[position].device == device ? position : nil
    }

    // MARK: What they leave in conversations

    /// Loads nothing. The writer finds the rows, and until it has, they are left out of whatever is loaded.
    mutating func dropCursors(of sightings: [DeviceSighting], into output: inout ApplyOutput) {
        let devices = Dictionary(sightings.map { ($0.user, [$0.device]) }, uniquingKeysWith: +)
        for position in conversations.values.indices where conversations[position].hasMember(among: devices) {
            conversations.refresh(position) { $0.dropCursors(of: devices) }
        }
        for list in devices.keys.compactMap(memberships.peek) {
            memberships.refresh(list) { for place in $0.views.indices { $0.views[place].dropCursors(of: devices) } }
        }
        unwrittenDrops.append((appliedIndex, devices))
        output.changes.append(.cursorsDropped(devices))
    }
}
