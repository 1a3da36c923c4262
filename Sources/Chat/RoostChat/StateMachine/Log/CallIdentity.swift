package import NIOCore
package import RoostCore

/// Identifies a node's call, so that a command that reaches the log twice is applied once.
package struct CallIdentity: Sendable, Equatable {
    /// The node, and its store: within a store ids only grow, whatever the clocks say.
    package var caller: RaftPeer
    /// Increases with every call, also across restarts.
    package var id: UInt64
    /// The caller's oldest pending call to this partition. At most `id`.
    package var oldest: UInt64
    package init(caller: RaftPeer, id: UInt64, oldest: UInt64) {
        self.caller = caller
        self.id = id
        self.oldest = min(oldest, id)
    }
}

extension CallIdentity: WireValue {
    /// The id, and how far below it the oldest is.
    package func encode(into buffer: inout ByteBuffer) {
        caller.encode(into: &buffer)
        buffer.writeInteger(id)
        buffer.writeVarint(id - oldest)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let caller = try RaftPeer(reading: &buffer)
        let id: UInt64 = try buffer.readFixed()
        let behind: UInt64 = try buffer.readVarint()
        guard behind <= id else { throw .invalid("oldest call") }
        self.init(caller: caller, id: id, oldest: id - behind)
    }
}
