internal import RoostChat

extension ClusterConfig.Limits {
    /// Microseconds.
    var deviceExpiry: Int64 { Int64(deviceExpirySeconds) * 1_000_000 }

    var ofCommands: CommandLimits {
        CommandLimits(
            members: UInt32(clamping: maxMembers), conversationsPerUser: UInt32(clamping: maxConversationsPerUser),
            devicesPerUser: UInt32(clamping: maxDevicesPerUser), deviceExpiry: deviceExpiry)
    }
}

extension Partition {
    /// The limits to record with the command. A send needs them only if it creates its conversation.
    func limits(of command: Command) -> CommandLimits? {
        guard command.isLimited else { return nil }
        if let send = command.sending, inPlace(&state, { $0.lastSeq(of: send.conversation) }) != nil { return nil }
        return context.configuration.limits.ofCommands
    }
}
