package import NIOCore
package import RoostCore

/// A command as a node proposes it.
package struct ProposedCommand: Sendable, Equatable {
    /// Set for commands that need it (`Command.needsIdentity`): one that reaches the log twice is applied once.
    package var call: CallIdentity?
    package var command: Command
    package init(call: CallIdentity? = nil, _ command: Command) { (self.call, self.command) = (call, command) }
}

/// A command as a log entry has it.
package struct StampedCommand: Sendable, Equatable {
    /// The leader's HLC, in microseconds.
    package var stamp: Int64
    /// The leader's limits, if the command depends on them, so that replicas with different settings still agree.
    package var limits: CommandLimits?
    package var call: CallIdentity?
    package var command: Command
    /// The leader's clock, if the stamp is too far ahead of it. The entry's deadlines go by this time.
    package var clockTime: Int64?

    package init(stamp: Int64, limits: CommandLimits? = nil, call: CallIdentity? = nil, command: Command) {
        (self.stamp, self.limits, self.call, self.command) = (stamp, limits, call, command)
    }
}

extension ProposedCommand: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeOptional(call)
        command.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        self.init(call: try buffer.readOptional("call"), try Command(reading: &buffer))
    }
}

extension StampedCommand: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeInteger(stamp)
        Widened(limits, clockTime).encode(into: &buffer)
        ProposedCommand(call: call, command).encode(into: &buffer)
    }

    /// Encodes a stamped command around a proposal's bytes, without decoding them.
    package static func encode(
        stamp: Int64, clockTime: Int64?, limits: CommandLimits?, proposed: ByteBuffer,
        into buffer: inout ByteBuffer
    ) {
        buffer.reserveCapacity(minimumWritableBytes: 32 + proposed.readableBytes)
        buffer.writeInteger(stamp)
        Widened(limits, clockTime).encode(into: &buffer)
        buffer.writeImmutableBuffer(proposed)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let stamp: Int64 = try buffer.readFixed()
        let context = try Widened<CommandLimits, Int64>(reading: &buffer)
        let proposed = try ProposedCommand(reading: &buffer)
        self.init(stamp: stamp, limits: context.first, call: proposed.call, command: proposed.command)
        clockTime = context.second
    }
}
extension StampedCommand {
    /// Whether the entry may wait for the next sync. True only for acknowledgements: losing one just causes a
    /// redelivery.
    package static func mayWait(_ payload: ByteBuffer) -> Bool {
        // The layout is stamp, no limits, no call, tag, cursor count. An entry without cursors exists to force a sync.
        payload.readableBytes > 12 && payload.getInteger(at: payload.readerIndex + 8, as: UInt16.self) == 0
            && payload.getInteger(at: payload.readerIndex + 10, as: UInt8.self) == AdvanceCursorsCommand.tag.number
    }
}

extension RaftEntry {
    /// The decoded payload. Nil if the entry is of another kind or cannot be decoded.
    package var stamped: StampedCommand? { kind == .command ? try? .decoded(payload) : nil }

    /// The entry with `hash` in place of its message's type and content. Nil if there is nothing to remove.
    package func stripped(hash: UInt64) -> RaftEntry? {
        guard var stamped, let command = stamped.command.stripped(hash: hash) else { return nil }
        stamped.command = command
        return RaftEntry(index: index, term: term, kind: kind, payload: stamped.encoded)
    }
}
