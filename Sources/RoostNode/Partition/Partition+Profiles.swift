internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// A new name or avatar travels as a signal: from the account's leader to all leaders, and from each to the sessions of
/// those who share a conversation with the user.
extension Node {
    func spread(_ profiles: [Person]) {
        let leaders = (0..<partitionCount).compactMap { leader(of: PartitionID(UInt16($0))) }
        for leader in Set(leaders).sorted() { send(signal: .profiles(profiles), to: leader) }
    }

    func received(_ profiles: [Person]) {
        for person in profiles {
            let home = PartitionID(of: person.user.uuid, count: partitionCount)
            for partition in sortedPartitions { partition.onCore { $0.tellProfile(person, isHome: $0.id == home) } }
        }
    }
}

extension Partition {
    /// Covers the user's most recently active conversations, except large ones.
    /// - Parameter isHome: the account is in this partition, so it tells the user's own devices.
    fileprivate func tellProfile(_ person: Person, isHome: Bool) {
        guard isLeader, !subscriptions.isEmpty else { return }
        let user = person.user
        if isHome { tell([user], of: person) }
        withCached(StateRequest(memberships: [user]), for: user, failed: { _ in }) { partition in
            let shared = partition.state.conversations(of: user, limit: Self.maxConversations).map(\.conversation)
            partition.withCached(StateRequest(conversations: shared), for: user, failed: { _ in }) { partition in
                let members = shared.filter { !partition.state.isLarge($0) }.flatMap { partition.state.members(of: $0) }
                partition.tell(Set(members).subtracting([user]).sorted(), of: person)
            }
        }
    }

    private func tell(_ users: [UserID], of person: Person) {
        let listeners = listeners(users)
        guard mayDeliver(of: person.user, to: listeners.values.reduce(0) { $0 + $1.count }) else { return }
        // No session looks at the conversation of a text that needs no focus.
        tell(listeners, .text(UserFrame(person).text), in: ConversationID(direct: person.user, person.user))
    }
}
