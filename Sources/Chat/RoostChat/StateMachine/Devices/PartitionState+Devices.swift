package import RoostModel

/// Devices whose cursors are dropped. An empty list stands for all of the user's; their read marks stay.
package typealias DroppedDevices = [UserID: [DeviceID]]

extension DroppedDevices {
    package func contains(_ device: DeviceID, of user: UserID) -> Bool {
        self[user].map { $0.isEmpty ? device != .reader : $0.contains(device) } ?? false
    }
}

/// A user's devices. A device keeps its backlog until it has been away for `deviceExpiry`, and may be removed after
/// that. It is evicted earlier only by `Command.evicting`.
extension PartitionState {
    mutating func see(
        _ position: Int, of user: UserID, _ token: TokenStamp? = nil, at now: Int64, into output: inout ApplyOutput
    ) {
        var record = devices(of: user)[position]
        let isNew = token.map { record.tokens.note($0, now: now / 1_000_000) } ?? false
        guard isNew || record.seenAt < now else { return }
        record.seenAt = max(record.seenAt, now)
        self[user: user].devices[position] = record
        output.changes.append(.write(record))
    }

    /// Writes those that `change` has changed.
    mutating func changeDevices(of user: UserID, into output: inout ApplyOutput, change: (inout DeviceRecord) -> Void) {
        for (position, former) in devices(of: user).enumerated() {
            var record = former
            change(&record)
            guard record != former else { continue }
            self[user: user].devices[position] = record
            output.changes.append(.write(record))
        }
    }

    mutating func forget(_ position: Int, of user: UserID, into output: inout ApplyOutput) {
        let record = self[user: user].devices.remove(at: position)
        output.changes.append(.delete(record))
        output.forgotten.append(DeviceSighting(user: user, device: record.device, seenAt: record.seenAt))
        changeDevices(of: user, into: &output) { other in
            if other.origin?.linkedBy == record.device { other.origin?.linkedBy = record.origin?.linkedBy }
        }
    }

    /// Loads nothing. The writer finds the rows, and until it has, they are left out of whatever is loaded.
    mutating func dropCursors(of devices: DroppedDevices, into output: inout ApplyOutput) {
        for position in conversations.values.indices where conversations[position].hasMember(among: devices) {
            conversations.refresh(position) { $0.dropCursors(of: devices) }
        }
        for list in devices.keys.compactMap(memberships.peek) {
            memberships.refresh(list) {
                for place in $0.views.indices { $0.views[place].dropCursors(of: devices) }
            }
        }
        unwrittenDrops.append((appliedIndex, devices))
        output.changes.append(.cursorsDropped(devices))
    }

    func place(of device: DeviceID, of user: UserID) -> Int? {
        let devices = devices(of: user)
        let position = devices.lowerBound { $0.device < device }
        return position < devices.count && devices[position].device == device ? position : nil
    }
}
