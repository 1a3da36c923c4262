package import NIOCore

/// One device's presence in the part of the node that serves it.
package struct PresenceEntry: Sendable, Equatable {
    package var user: UserID
    package var device: DeviceID
    package var session: SessionID
    package var generation: Generation
    /// Microseconds since 1970 when the session began or, for a tombstone, ended.
    package var since: Int64
    package init(user: UserID, device: DeviceID, session: SessionID, generation: Generation, since: Int64) {
        (self.user, self.device, self.session, self.generation, self.since) = (user, device, session, generation, since)
    }
}

extension PresenceEntry: WireValue {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(user, device, session, generation, since) }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            user: try buffer.read(), device: try buffer.read(), session: try buffer.read(),
            generation: Generation(term: try buffer.read(), count: try buffer.read()), since: try buffer.read())
    }
}

/// A change of one entry, at a version of its part.
package struct PresenceChange: Sendable, Equatable {
    package var version: UInt64
    package var online: Bool
    package var entry: PresenceEntry
    package init(version: UInt64, online: Bool, entry: PresenceEntry) {
        (self.version, self.online, self.entry) = (version, online, entry)
    }
}

/// Every node decodes every change.
extension PresenceChange: WireValue {
    package func encode(into buffer: inout ByteBuffer) { buffer.write(version, online, entry) }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        self.init(version: try buffer.read(), online: try buffer.read(), entry: try buffer.read())
    }
}

/// Presence messages. The part of a node is written by that node alone.
package enum PresenceMessage: Sendable, Equatable {
    /// Continues the sender's part from version `from` to `to`.
    case delta(node: NodeID, epoch: Epoch, from: UInt64, to: UInt64, changes: [PresenceChange])
    /// "I have your part up to `version`" of `epoch` (0: nothing): send what follows.
    case request(node: NodeID, epoch: Epoch, version: UInt64)
    /// The whole part at `version`, in chunks 0 ..< `chunks`; swapped in when the last is there.
    case snapshot(
        node: NodeID, epoch: Epoch, version: UInt64, chunk: UInt32, chunks: UInt32, entries: [PresenceEntry])
}

extension PresenceMessage: WireValue {

    private enum Tag: UInt8, WireTag {
        case delta = 1
        case request = 2
        case snapshot = 3
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .delta(let node, let epoch, let from, let to, let changes):
            buffer.write(Tag.delta, node, epoch, from, to, changes)
        case .request(let node, let epoch, let version): buffer.write(Tag.request, node, epoch, version)
        case .snapshot(let node, let epoch, let version, let chunk, let chunks, let entries):
            buffer.write(Tag.snapshot, node, epoch, version, chunk, chunks, entries)
        }
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let tag = try buffer.readTag("presence message", as: Tag.self)
        let node = try buffer.readNode()
        let epoch = try buffer.readVarint()
        let version = try buffer.readVarint()
        switch tag {
        case .delta:
            self = .delta(
                node: node, epoch: epoch, from: version, to: try buffer.readVarint(), changes: try buffer.readArray())
        case .request: self = .request(node: node, epoch: epoch, version: version)
        case .snapshot:
            self = .snapshot(
                node: node, epoch: epoch, version: version, chunk: try buffer.readVarint(as: UInt32.self, "chunk"),
                chunks: try buffer.readVarint(as: UInt32.self, "chunks"), entries: try buffer.readArray())
        }
    }
}
