internal import RoostModel

/// The rows that features keep about the devices in one conversation.
struct DeviceRows: Sendable {
    private var byUser: [UserID: [any DeviceRow]] = [:]

    /// The users who have rows, in no particular order.
    var users: some Sequence<UserID> { byUser.keys }
    var userCount: Int { byUser.count }
    var heapBytes: Int { byUser.count * 320 }

    /// All rows, sorted by user, device and table.
    var sorted: [any DeviceRow] {
        byUser.values.joined().sorted {
            ($0.user, $0.device, type(of: $0).table.number) < ($1.user, $1.device, type(of: $1).table.number)
        }
    }

    func first<Row: DeviceRow>(of user: UserID, where matches: (Row) -> Bool) -> Row? {
        for case let row as Row in byUser[user] ?? [] where matches(row) { return row }
        return nil
    }

    /// Adds a row, or replaces the device's row of the same type.
    mutating func set(_ row: any DeviceRow) {
        let device = row.device
        func put(into rows: inout [any DeviceRow]) {
            let place = rows.firstIndex { type(of: $0) == type(of: row) && $0.device == device }
            if let place { rows[place] = row } else { rows.append(row) }
        }
        put(into: &byUser[row.user, default: []])
    }

    mutating func remove(of user: UserID, where isGone: (DeviceID) -> Bool) {
        byUser[user]?.removeAll { isGone($0.device) }
    }
}
