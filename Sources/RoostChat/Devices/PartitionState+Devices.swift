internal import RoostModel

/// A user's devices. A device keeps its backlog until it has been away for `deviceExpiry`, and may be removed after
/// that. It is evicted earlier only by `Entrance.makeRoom`.
extension PartitionState {
    mutating func see(
        _ position: Int, of user: UserID, _ token: TokenStamp? = nil, at stamp: Int64, into output: inout ApplyOutput
    ) {
        var record = devices(of: user)[position]
        let isNew = token.map { record.tokens.note($0, now: stamp / 1_000_000) } ?? false
        guard isNew || record.seenAt < stamp else { return }
        record.seenAt = max(record.seenAt, stamp)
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
    }

    func place(of device: DeviceID, of user: UserID) -> Int? {
        let devices = devices(of: user)
        let position = devices.lowerBound { $0.device < device }
        return position < devices.count && devices[position].device == device ? position : nil
    }
}
