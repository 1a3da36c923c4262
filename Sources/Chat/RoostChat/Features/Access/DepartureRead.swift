package import RoostCore
package import RoostModel

/// Returns how a user's last membership of a private group has ended. The result is nil if the group is open, and for a
/// user who is a member or has never been one.
package struct DepartureRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Departure: Sendable, Equatable, WireRecord {
        /// When the membership ended, in microseconds since 1970.
        package var time: Int64
        /// Whether the user has left by themselves, and was not removed.
        package var isOwnWish: Bool

        package static var fields: some WireFields<Self> { FieldList({ ($0.time, $0.isOwnWish) }, Self.init) }
    }

    package var user: UserID
    package var conversation: ConversationID

    package init(of user: UserID, from conversation: ConversationID) {
        self.user = user
        self.conversation = conversation
    }

    static var tag: UInt8 { 145 }
    static var since: UInt16 { PeerFrameCodec.roost2 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation) }, Self.init(of:from:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<Departure?> {
        guard let group = replica.state.position(of: conversation).map({ replica.state.conversations[$0] }),
            !group.isOpen, let seq = group.members.ranges(of: user).last?.through, seq > 0
        else { return .answer(nil) }
        let partition = replica.partition
        let latest = group.lastSentAt
        return .lookUp(for: user, .messages(in: [conversation])) { store in
            // A membership ends with the event that announces its end. If retention has removed that event, nobody
            // knows who sent it, and it was not later than the next one.
            let next = try store.messages(
                partition: partition, conversation: conversation, after: seq - 1, before: .max, descending: false,
                skip: 0, limit: 1, maxBytes: 4 << 20)
            guard let event = next.first?.message else { return Departure(time: latest, isOwnWish: false) }
            return Departure(time: event.sentAt, isOwnWish: event.seq == seq && event.sender == user)
        }
    }
}
