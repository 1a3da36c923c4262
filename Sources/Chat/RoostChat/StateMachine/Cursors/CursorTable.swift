internal import RoostModel

/// The cursors of one conversation.
struct CursorTable: Sendable {
    struct Slot: Sendable {
        var user: UserID
        var device: DeviceID
        var seq: UInt64
    }

    /// Sorted by (user, device).
    private(set) var slots = SortedList<Slot>()

    func seq(user: UserID, device: DeviceID) -> UInt64? {
        let position = position(user, device)
        return matches(position, user, device) ? slots[position].seq : nil
    }

    func slots(of user: UserID) -> Slice<SortedList<Slot>> {
        slots[slots.lowerBound { $0.user < user }...].prefix { $0.user == user }
    }

    /// Whether the cursor went forward.
    mutating func advance(user: UserID, device: DeviceID, to seq: UInt64) -> Bool {
        let position = position(user, device)
        guard matches(position, user, device) else {
            slots.insert(Slot(user: user, device: device, seq: seq), at: position)
            return true
        }
        guard seq > slots[position].seq else { return false }
        slots[position].seq = seq
        return true
    }

    /// Whether there was one.
    mutating func remove(user: UserID, device: DeviceID) -> Bool {
        let position = position(user, device)
        guard matches(position, user, device) else { return false }
        slots.remove(at: position)
        return true
    }

    private func position(_ user: UserID, _ device: DeviceID) -> SortedList<Slot>.Index {
        slots.lowerBound { $0.user != user ? $0.user < user : $0.device < device }
    }

    private func matches(_ position: SortedList<Slot>.Index, _ user: UserID, _ device: DeviceID) -> Bool {
        position < slots.endIndex && slots[position].user == user && slots[position].device == device
    }
}
