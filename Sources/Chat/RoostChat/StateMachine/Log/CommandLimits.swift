package import NIOCore
package import RoostCore

/// The settings that affect an entry's outcome, as the leader had them when it proposed the entry.
package struct CommandLimits: Sendable, Equatable, WireValue {
    /// Current members of a group or channel.
    package var members: UInt32
    /// Of the whole cluster.
    package var conversationsPerUser: UInt32
    package var devicesPerUser: UInt32
    /// Microseconds after which a device that was not seen may be given up.
    package var deviceExpiry: Int64
    package init(members: UInt32, conversationsPerUser: UInt32, devicesPerUser: UInt32, deviceExpiry: Int64) {
        self.members = members
        self.conversationsPerUser = conversationsPerUser
        self.devicesPerUser = devicesPerUser
        self.deviceExpiry = deviceExpiry
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(members)
        buffer.writeVarint(conversationsPerUser)
        buffer.writeVarint(devicesPerUser)
        buffer.writeInteger(deviceExpiry)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(
            members: buffer.read(), conversationsPerUser: buffer.read(), devicesPerUser: buffer.read(),
            deviceExpiry: buffer.read())
    }
}
