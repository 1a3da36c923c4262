internal import NIOCore

/// The settings that affect an entry's outcome, as the leader had them when it proposed the entry.
public struct CommandLimits: Sendable, Equatable, WireRecord {
    /// Current members of a group or channel.
    public var members: UInt32
    /// Of the whole cluster.
    public var conversationsPerUser: UInt32
    public var devicesPerUser: UInt32
    /// Microseconds after which a device that was not seen may be given up.
    public var deviceExpiry: Int64
    public init(members: UInt32, conversationsPerUser: UInt32, devicesPerUser: UInt32, deviceExpiry: Int64) {
        self.members = members
        self.conversationsPerUser = conversationsPerUser
        self.devicesPerUser = devicesPerUser
        self.deviceExpiry = deviceExpiry
    }

    static var fields: some WireFields<Self> {
        FieldList({ ($0.members, $0.conversationsPerUser, $0.devicesPerUser, $0.deviceExpiry) }, Self.init)
    }
}
