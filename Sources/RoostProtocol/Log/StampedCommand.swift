public import NIOCore

/// A command as a node proposes it.
public struct ProposedCommand: Sendable, Equatable {
    /// Set for commands that need it (`Command.needsIdentity`): one that reaches the log twice is applied once.
    public var call: CallIdentity?
    public var command: Command
    public init(call: CallIdentity? = nil, _ command: Command) {
        self.call = call
        self.command = command
    }
}

/// A command as a log entry has it.
public struct StampedCommand: Sendable, Equatable {
    /// The leader's HLC, in microseconds.
    public var stamp: Int64
    /// The leader's limits, if the command depends on them, so that replicas with different settings still agree.
    public var limits: CommandLimits?
    public var call: CallIdentity?
    public var command: Command
    public init(stamp: Int64, limits: CommandLimits? = nil, call: CallIdentity? = nil, command: Command) {
        self.stamp = stamp
        self.limits = limits
        self.call = call
        self.command = command
    }
}

extension ProposedCommand: WireValue, BinaryCodable {
    public func encode(into buffer: inout ByteBuffer) {
        buffer.writeOptional(call)
        command.encode(into: &buffer)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(call: try buffer.readOptional("call"), try Command(reading: &buffer))
    }
}

extension StampedCommand: WireValue, BinaryCodable {
    public func encode(into buffer: inout ByteBuffer) {
        buffer.writeInteger(stamp)
        buffer.writeOptional(limits)
        ProposedCommand(call: call, command).encode(into: &buffer)
    }

    /// Encodes a stamped command around a proposal's bytes, without decoding them.
    public static func encode(
        stamp: Int64, limits: CommandLimits?, proposed: ByteBuffer, into buffer: inout ByteBuffer
    ) {
        buffer.reserveCapacity(minimumWritableBytes: 32 + proposed.readableBytes)
        buffer.writeInteger(stamp)
        buffer.writeOptional(limits)
        buffer.writeImmutableBuffer(proposed)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let stamp: Int64 = try buffer.readFixed()
        let limits = try buffer.readOptional("limits", of: CommandLimits.self)
        let proposed = try ProposedCommand(reading: &buffer)
        self.init(stamp: stamp, limits: limits, call: proposed.call, command: proposed.command)
    }
}
extension StampedCommand {
    /// Whether the entry may wait for the next sync. True only for acknowledgements: losing one just causes a
    /// redelivery.
    public static func mayWait(_ payload: ByteBuffer) -> Bool {
        // The layout is stamp, no limits, no call, tag, cursor count. An entry without cursors exists to force a sync.
        payload.readableBytes > 12 && payload.getInteger(at: payload.readerIndex + 8, as: UInt16.self) == 0
            && payload.getInteger(at: payload.readerIndex + 10, as: UInt8.self) == CommandTag.advanceCursors.rawValue
    }
}
