import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Tells the parts when a device comes or goes, and does for devices what takes several parts.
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
            streams.join(device, to: admitted.partitions)
            device.onCore { $0.start() }
            for feature in features.all { feature.opened(device) }
        }
        return device
    }

    /// The device's socket is gone, or it was closed from here.
    func detach(_ device: Device) {
        guard users.remove(device) else { return }
        gossip.withdraw(device)
        watchers.changed(device.user.id, isGone: true)
        watchers.end(device.slot)
        // The device may reconnect elsewhere at once, so its leaders need its acknowledgements now.
        acks.send()
        streams.leave(device)
        if users.deviceCount == 0 { departure.checkDrained() }
    }

    /// Called when an applied entry disables an account.
    func signOut(_ user: UserID, everywhere: Bool) {
        features.witness.heard(ofRevoked: user, generation: nil)
        isolation.forget(user)
        users.connected(user)?.onCore { $0.signOut() }
        if everywhere { links.broadcast(stream: .revoked(RevokedUsers([user]))) }
    }

    /// Called when an applied entry revokes some of a user's tokens.
    func revoke(_ revoked: UserRevocations, everywhere: Bool) {
        features.witness.heard(ofRevoked: revoked.user, generation: revoked.revocations.generation)
        isolation.forget(revoked.user)
        users.connected(revoked.user)?.onCore { $0.judge(revoked.revocations) }
        if everywhere { links.broadcast(stream: .tokensRevoked([revoked])) }
    }

    /// Sends each signal to its conversation's leader. Drops it if there is no leader.
    func send(_ signals: [UserSignal]) {
        let leaders = signals.map { streams.leader(of: context.partition(of: $0.signal.conversation)) }
        for leader in Set(leaders.compactMap { $0 }).sorted() {
            links.send(signal: .signals(zip(signals, leaders).compactMap { $1 == leader ? $0 : nil }), to: leader)
        }
    }

    /// Has leaders tell the devices of the person's contacts, and every node those who watch their presence.
    /// It serves only clusters without `News`.
    func spread(_ person: Person) {
        guard links.spoken < News.since else { return }
        for node in links.nodes { links.send(signal: .profiles([person]), to: node) }
    }

    /// Reads from the local replica if it has everything up to `head`, otherwise from the leader: a lagging replica
    /// would show outdated messages. Nil if neither can be read right now.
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
            $0.perform(read.answer(in: $0.replicaView)) { replica, answer in
                let backlog = try? answer?.get()
                // The local tables lack it, and may for a while if the disk is full.
                if backlog == nil, !replica.isLeader { askLeader() } else { completion(backlog) }
            }
        }
    }

    /// Whether the conversation is in the state applied here; then both users of a direct one are known to exist.
    func knowsConversation(_ conversation: ConversationID) -> Bool {
        replicas[of: conversation]?.onCore { $0.state.lastSeq(of: conversation) != nil } ?? false
    }
}
