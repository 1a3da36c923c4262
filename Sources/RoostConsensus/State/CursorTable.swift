internal import RoostModel

/// The cursors of one conversation.
struct CursorTable: Sendable {
    struct Slot: Sendable {
        var user: UserID
        /// A number from `DeviceNames`.
        var device: UInt32
        var seq: UInt64
    }

    /// Sorted by (user, device number).
    private(set) var slots = SortedList<Slot>()

    func seq(user: UserID, device: UInt32) -> UInt64? {
        let position = position(user, device)
        return matches(position, user, device) ? slots[position].seq : nil
    }

    func slots(of user: UserID) -> Slice<SortedList<Slot>> {
        slots[slots.lowerBound { $0.user < user }...].prefix { $0.user == user }
    }

    /// Whether the cursor went forward.
    mutating func advance(user: UserID, device: UInt32, to seq: UInt64) -> Bool {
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
    mutating func remove(user: UserID, device: UInt32) -> Bool {
        let position = position(user, device)
        guard matches(position, user, device) else { return false }
        slots.remove(at: position)
        return true
    }

    private func position(_ user: UserID, _ device: UInt32) -> SortedList<Slot>.Index {
        slots.lowerBound { $0.user != user ? $0.user < user : $0.device < device }
    }

    private func matches(_ position: SortedList<Slot>.Index, _ user: UserID, _ device: UInt32) -> Bool {
        position < slots.endIndex && slots[position].user == user && slots[position].device == device
    }
}

/// Interns device names, which are up to 64 bytes long and appear in many cursors. The numbers are local to this
/// process and must not affect any output.
struct DeviceNames: Sendable {
    /// The fixed number of `DeviceID.reader`, which holds the read marks.
    static let reader: UInt32 = 0
    private var numbers: [DeviceID: UInt32] = [.reader: reader]
    private var names: [DeviceID] = [.reader]

    subscript(_ number: UInt32) -> DeviceID { names[Int(number)] }
    func number(of name: DeviceID) -> UInt32? { numbers[name] }

    mutating func intern(_ name: DeviceID) -> UInt32 {
        if let known = numbers[name] { return known }
        let number = UInt32(names.count)
        names.append(name)
        numbers[name] = number
        return number
    }
}
