package import RoostCore
internal import RoostModel

/// Records that a device was linked, which means that another device of the user let it into the account. A device
/// without an origin has signed in by itself.
package struct DeviceOrigin: Sendable, Equatable, WireRecord {
    /// The name that the device gave itself.
    package var name: String
    /// The device that approved the link. If the approving device is removed, the device that had linked it takes its
    /// place here. So removing the middle of a chain does not hide where a device came from.
    package var linkedBy: DeviceID?
    /// Whether the device's first session has yet to say from which time on the device wants messages.
    var awaitsStart: Bool

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.name, $0.linkedBy, $0.awaitsStart) }, Self.init)
    }
}

extension PartitionState {
    /// Returns `device` and all devices that it has linked, directly or through others.
    func withLinkedDevices(_ device: DeviceID, of user: UserID) -> [DeviceID] {
        var found = [device]
        var next = 0
        while next < found.count {
            let linked = devices(of: user).filter { $0.origin?.linkedBy == found[next] && !found.contains($0.device) }
            found += linked.map(\.device)
            next += 1
        }
        return found
    }
}

/// Reads the origins of a user's linked devices. This is a separate read because the result of `DevicesRead` has no
/// field for them.
package struct DeviceOriginsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Item: Sendable, Equatable, WireRecord {
        package var device: DeviceID
        package var origin: DeviceOrigin

        package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.origin) }, Self.init) }
    }

    package var user: UserID

    package init(of user: UserID) { self.user = user }

    static var tag: UInt8 { 86 }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init(of:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Item]> {
        .answer(
            replica.state.devices(of: user).compactMap { record in
                record.origin.map { Item(device: record.device, origin: $0) }
            })
    }
}
