import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Tells the node's components when a device connects or disconnects, and does the work for devices that involves
/// several components.
extension Node {
    func attach(_ admitted: AdmittedSession, _ socket: any SessionSocket) -> any SessionEvents {
        let device = users.add(admitted, on: socket)
        let user = device.user
        context.counters.sessionsOpened.increment()
        if life.phase != .serving {
            device.onCore { $0.sendElsewhere() }
        } else if device.isLimited, !isolation.isIsolated {
            device.onCore { $0.endLimitedSession() }
        } else if gossip.presence.newerSession(user: user.id, device: device.id, than: device.generation) != nil {
            device.onCore { $0.replace() }
        } else if user.onCore({ $0.admit(device) }) {
            gossip.announce(device)
            watchers.changed(user.id)
            if !device.onCore({ $0.isHeld }) { streams.join(device, to: admitted.partitions) }
            device.onCore { $0.start(isRewound: admitted.isRewound) }
            for feature in features.all { feature.opened(device) }
        }
        return device
    }

    /// Removes a device whose socket is gone, or whose session this node has closed.
    func detach(_ device: Device) {
        guard users.remove(device) else { return }
        gossip.withdraw(device)
        watchers.changed(device.user.id, isGone: true)
        watchers.end(device.slot)
        // The device may reconnect elsewhere at once, so the partitions' leaders need its acknowledgements now.
        acks.send()
        streams.leave(device)
        if users.deviceCount == 0 { departure.checkDrained() }
    }

    /// Ends a user's sessions when an applied log entry disables their account. If `everywhere` is set, the other nodes
    /// are told too.
    func signOut(_ user: UserID, everywhere: Bool) {
        features.witness.heard(ofRevoked: user, generation: nil)
        isolation.forget(user)
        users.connected(user)?.onCore { $0.signOut() }
        if everywhere { links.broadcast(stream: .revoked(RevokedUsers([user]))) }
    }

    /// Ends the affected sessions when an applied log entry revokes some of a user's tokens. If `everywhere` is set,
    /// the other nodes are told too.
    func revoke(_ revoked: UserRevocations, everywhere: Bool) {
        features.witness.heard(ofRevoked: revoked.user, generation: revoked.revocations.generation)
        isolation.forget(revoked.user)
        users.connected(revoked.user)?.onCore { $0.judge(revoked.revocations) }
        if everywhere { links.broadcast(stream: .tokensRevoked([revoked])) }
    }

    /// Sends each signal (a transient event, such as typing) to its conversation's leader. Drops it if there is no
    /// leader.
    func send(_ signals: [UserSignal]) {
        let leaders = signals.map { streams.leader(of: context.partition(of: $0.signal.conversation)) }
        for leader in Set(leaders.compactMap { $0 }).sorted() {
            links.send(signal: .signals(zip(signals, leaders).compactMap { $1 == leader ? $0 : nil }), to: leader)
        }
    }

    /// Reads messages that a device has not received yet. It uses the local replica if that has the conversation up to
    /// the seq `head`, and otherwise the leader, because a lagging replica would show outdated messages. `completion`
    /// gets nil if neither can be read right now.
    func backlog<Read: PartitionRead>(
        _ read: Read, of conversation: ConversationID, head: UInt64,
        _ completion: @escaping @Sendable (Read.Answer?) -> Void
    ) {
        let partition = context.partition(of: conversation)
        let askLeader = leaders.callback { $0.ask(read) { completion(try? $0.get()) } }
        guard let replica = replicas[partition], !repairs.isRepairing(partition), !disk.isStalled,
            replica.onCore({ $0.state.isCached(conversation) && $0.state.lastSeq(of: conversation) ?? 0 >= head })
        else { return askLeader() }
        replica.onCore {
            $0.perform(read.answer(in: $0.replicaView)) { replica, result in
                let backlog = try? result?.get()
                // If the local tables lack the messages, ask the leader. They may lack them for a while if the disk is
                // full.
                if backlog == nil, !replica.isLeader { askLeader() } else { completion(backlog) }
            }
        }
    }

    /// Returns whether a local replica has the conversation. For a direct conversation, that proves that both users
    /// exist.
    func knowsConversation(_ conversation: ConversationID) -> Bool {
        replicas[of: conversation]?.onCore { $0.state.lastSeq(of: conversation) != nil } ?? false
    }
}
