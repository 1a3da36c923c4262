package import RoostCore
internal import RoostModel

/// Records that a device came by a link. A device without one came by signing in.
package struct DeviceOrigin: Sendable, Equatable, WireRecord {
    /// What the device called itself.
    package var name: String
    /// The device that approved the link. When that one is removed, the device that had linked it takes its place, so
    /// that removing the middle of a chain hides nothing.
    package var linkedBy: DeviceID?
    /// The link has registered the device, and its first session has yet to say where its messages start.
    var awaitsStart: Bool

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.name, $0.linkedBy, $0.awaitsStart) }, Self.init)
    }
}

extension PartitionState {
    /// Returns `device`, the devices that it has linked, and theirs.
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

/// Returns the origins of a user's linked devices. `DevicesRead` is older, and does not carry them.
package struct DeviceOriginsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Item: Sendable, Equatable, WireRecord {
        package var device: DeviceID
        package var origin: DeviceOrigin

        package static var fields: some WireFields<Self> { FieldList({ ($0.device, $0.origin) }, Self.init) }
    }

    package var user: UserID

    package init(of user: UserID) { self.user = user }

    static var tag: UInt8 { 86 }
    static var since: UInt16 { DeviceLink.since }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init(of:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Item]> {
        .answer(
            replica.state.devices(of: user).compactMap { record in
                record.origin.map { Item(device: record.device, origin: $0) }
            })
    }
}
