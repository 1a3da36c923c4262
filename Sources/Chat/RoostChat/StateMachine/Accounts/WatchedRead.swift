package import NIOCore
package import RoostCore
internal import RoostModel

/// Reads all that a node needs from some accounts of one partition before it shows their presence to `watcher`. Unknown
/// users are omitted.
package struct WatchedRead: Sendable, Equatable, DeclaredRead {
    package struct Found: Sendable, Equatable {
        package var user: UserID
        package var hasBlockedWatcher: Bool
        /// It is nil if the user has neither a running pause nor quiet hours.
        package var quiet: QuietRead.Found?
        /// The devices whose last-seen times others may see.
        package var devices: [DeviceID]
    }

    var users: [UserID]
    var watcher: UserID

    package init(_ users: [UserID], by watcher: UserID) {
        self.users = users
        self.watcher = watcher
    }

    static var tag: UInt8 { 146 }
    static var since: UInt16 { PeerFrameCodec.roost2 }
    var needs: StateNeeds { StateNeeds(rows: StateRequest(accounts: users), user: watcher) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(users)
        buffer.writeID(watcher)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), by: buffer.read())
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[Found]> {
        .answer(
            users.compactMap(replica.state.account).map { account in
                Found(
                    user: account.user, hasBlockedWatcher: account.blocked.contains(watcher),
                    quiet: QuietRead.Found(account, in: replica),
                    devices: account.hidesLastSeen ? [] : replica.state.devices(of: account.user).map(\.device))
            })
    }
}

extension WatchedRead.Found: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeFlag(hasBlockedWatcher)
        buffer.writeOptional(quiet)
        buffer.writeArray(devices)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(
            user: buffer.read(), hasBlockedWatcher: buffer.read(), quiet: buffer.read(), devices: buffer.read())
    }
}
