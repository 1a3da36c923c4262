package import RoostCore

/// Whom the partitions that a node leads stream to. A session is stored once, with a bit for each partition.
/// Subscriptions last for one term: a new leader begins empty, and the nodes open again.
package struct SubscriptionTable: Sendable {
    /// From one partition to one node.
    package struct Stream: Sendable {
        package var position: UInt64 = 0
        package var digest: UInt64 = 0
        /// The last `NewsBatch.toldIndex` that it has carried.
        package var toldIndex: UInt64 = 0
    }

    /// A session as delivery needs it.
    package struct Subscriber: Sendable {
        package var node: NodeID
        package var slot: UInt32
        package var signals: Bool
        package var wantsState: Bool
        package var isLean: Bool
        package var wantsNotices: Bool
        package var device: DeviceID
        package var startAt: Int64
        fileprivate var digest: UInt64
        fileprivate var partitions = PartitionSet()
    }

    /// The subscribers of one partition. Do not keep it: the table would be copied at its next change.
    package struct View: Sendable {
        fileprivate let partition: PartitionID
        fileprivate let byUser: [UserID: [Subscriber]]
        fileprivate let users: SortedList<UserID>

        /// True if no partition has a subscriber.
        package var isEmpty: Bool { byUser.isEmpty }

        package func subscribers(of user: UserID) -> [Subscriber] {
            guard let all = byUser[user] else { return [] }
            return all.allSatisfy { $0.partitions[partition] } ? all : all.filter { $0.partitions[partition] }
        }

        /// Calls `body` with the sessions of the members above `last`, in the order of their ids, until it returns false.
        /// If a large conversation has more members than there are subscribers, it walks the subscribers instead. Whoever
        /// is not both comes without sessions, so that the caller can limit the work of a step.
        /// - Parameter seq: former members are included if anybody has left since then.
        /// - Returns: the last user visited, or nil if no more follow.
        func visit(
            _ members: MemberTable, since seq: UInt64 = .max, after last: UserID?,
            _ body: (UserID, [Subscriber]) -> Bool
        ) -> UserID? {
            guard members.isLarge, users.count < members.count else {
                return members.visit(since: seq, after: last) { body($0, subscribers(of: $0)) }
            }
            var rest = users[(last.map { last in users.lowerBound { $0 <= last } } ?? users.startIndex)...]
            while let user = rest.popFirst() {
                let sessions = members.visits(user, since: seq) ? subscribers(of: user) : []
                if !body(user, sessions) { return rest.isEmpty ? nil : user }
            }
            return nil
        }
    }

    private var streams: [NodeID: [PartitionID: Stream]] = [:]
    private var usersBySlot: [NodeID: [UInt32: UserID]] = [:]
    private var byUser: [UserID: [Subscriber]] = [:]
    /// The keys of `byUser`, sorted.
    private var users = SortedList<UserID>()
    /// New streams begin above all that have ended. A frame that was held up on a relay could otherwise pass for a
    /// frame of the new stream, and hide its loss.
    private var firstPosition: UInt64 = 0

    package init() {}

    package subscript(partition: PartitionID) -> View { View(partition: partition, byUser: byUser, users: users) }

    package func stream(of partition: PartitionID, to node: NodeID) -> Stream? { streams[node]?[partition] }

    /// The next position of a stream.
    /// - Parameter toldIndex: is given if a `NewsBatch` takes the position.
    package mutating func advance(_ partition: PartitionID, to node: NodeID, toldIndex: UInt64? = nil) -> UInt64 {
        guard var stream = stream(of: partition, to: node) else { return 0 }
        stream.position += 1
        stream.toldIndex = toldIndex ?? stream.toldIndex
        streams[node, default: [:]].updateValue(stream, forKey: partition)
        return stream.position
    }

    package mutating func open(_ partition: PartitionID, to node: NodeID, sessions: [SubscribedSession], reset: Bool) {
        if reset { end(partition, to: node) }
        var added: UInt64 = 0
        for session in sessions {
            let digest = session.digest
            let place =
                byUser[session.user]?.firstIndex { $0.digest == digest && $0.node == node } ?? add(session, at: node)
            guard byUser[session.user]?[place].partitions[partition] == false else { continue }
            byUser[session.user]?[place].partitions[partition] = true
            added ^= digest
        }
        streams[node, default: [:]][partition, default: Stream(position: firstPosition)].digest ^= added
    }

    /// Ends a session's subscriptions to all partitions, unless its slot stands for another session by now.
    package mutating func close(_ end: SubscriptionEnd, at node: NodeID) {
        guard let (user, place) = find(end.slot, at: node), byUser[user]?[place].digest == end.digest else { return }
        remove(end.slot, at: node)
    }

    /// The node is out of reach, and must open all its streams again.
    package mutating func end(node: NodeID) {
        for (_, ended) in streams.removeValue(forKey: node) ?? [:] { retire(ended) }
        for (slot, _) in usersBySlot[node] ?? [:] { remove(slot, at: node) }
        usersBySlot[node] = nil
    }

    /// The partition's term is over.
    package mutating func end(_ partition: PartitionID) {
        for node in Array(streams.keys) { end(partition, to: node) }
    }

    private mutating func end(_ partition: PartitionID, to node: NodeID) {
        guard let ended = streams[node]?.removeValue(forKey: partition) else { return }
        retire(ended)
        for (slot, user) in usersBySlot[node] ?? [:] {
            guard let place = byUser[user]?.firstIndex(where: { $0.slot == slot && $0.node == node }) else { continue }
            byUser[user]?[place].partitions[partition] = false
            if byUser[user]?[place].partitions.isEmpty == true { remove(slot, at: node) }
        }
    }

    private mutating func retire(_ stream: Stream) { firstPosition = max(firstPosition, stream.position + 1) }

    private func find(_ slot: UInt32, at node: NodeID) -> (user: UserID, place: Int)? {
        guard let user = usersBySlot[node]?[slot] else { return nil }
        return byUser[user]?.firstIndex { $0.slot == slot && $0.node == node }.map { (user, $0) }
    }

    /// Returns its place among the user's sessions.
    private mutating func add(_ session: SubscribedSession, at node: NodeID) -> Int {
        remove(session.slot, at: node)
        usersBySlot[node, default: [:]][session.slot] = session.user
        let place = byUser[session.user]?.count ?? 0
        if place == 0 { users.insert(session.user, at: users.lowerBound { $0 < session.user }) }
        byUser[session.user, default: []].append(
            Subscriber(
                node: node, slot: session.slot, signals: session.signals,
                wantsState: session.untoldMilliseconds != nil, isLean: session.isLean,
                wantsNotices: session.wantsNotices, device: session.device, startAt: session.startAt,
                digest: session.digest))
        return place
    }

    private mutating func remove(_ slot: UInt32, at node: NodeID) {
        guard let (user, place) = find(slot, at: node), let gone = byUser[user]?.remove(at: place) else { return }
        if byUser[user]?.isEmpty == true {
            byUser[user] = nil
            users.remove(at: users.lowerBound { $0 < user })
        }
        usersBySlot[node]?[slot] = nil
        guard !gone.partitions.isEmpty, var ofNode = streams.removeValue(forKey: node) else { return }
        for partition in ofNode.keys.filter({ gone.partitions[$0] }) { ofNode[partition]?.digest ^= gone.digest }
        streams[node] = ofNode
    }
}
