package import RoostModel

/// Retention removes the content of old messages first, and their ids later. Both steps are log entries. No decision
/// depends on removed data, so applying a stripped entry gives the same state.
extension PartitionState {
    /// Nothing up to this seq is known by its id any more.
    func idFloor(of conversation: ConversationID) -> UInt64 {
        position(of: conversation).map { conversations[$0].retention.idFloor } ?? 0
    }

    /// The first and the last between `after` and `before` that the user could read before they were removed.
    package func lost(
        by user: UserID, in conversation: ConversationID, after: UInt64, before: UInt64?
    ) -> ClosedRange<UInt64>? {
        guard let position = position(of: conversation),
            let lost = conversations[position].lost(by: user, after: after)
        else { return nil }
        guard let before else { return lost }
        return lost.lowerBound < before ? lost.lowerBound...min(lost.upperBound, before - 1) : nil
    }

    // MARK: What the leader proposes

    /// - Parameter user: whose view of the conversation may answer.
    package func retention(of conversation: ConversationID, for user: UserID? = nil) -> ConversationRetention {
        viewing(conversation, as: user) { $0.retention } ?? ConversationRetention()
    }

    /// Of `rowsAtOnce` members above `user`, those who could read something above the floor up to `seq`; sorted. `last`
    /// is where to continue, or nil at the end.
    package func readers(
        of conversation: ConversationID, aboveFloorThrough seq: UInt64, after user: UserID? = nil
    ) -> (users: [UserID], last: UserID?) {
        guard let position = position(of: conversation) else { return ([], nil) }
        let conversation = conversations[position]
        let page = conversation.members.page(since: 0, after: user, limit: limits.rowsAtOnce)
        let users = page.filter { user in
            conversation.nextReadable(by: user, after: conversation.retention.floor).map { $0 <= seq } ?? false
        }
        return (users, page.count < limits.rowsAtOnce ? nil : page.last)
    }

    /// How far the floor may rise towards `seq`: what a known device of a reader has not acknowledged stays. `start` tells
    /// where a device begins that never acknowledged anything there.
    package func clearedFloor(
        of conversation: ConversationID, towards seq: UInt64, devices: [DeviceRecord],
        start: (DeviceRecord) -> UInt64
    ) -> UInt64 {
        guard let position = position(of: conversation) else { return 0 }
        let conversation = conversations[position]
        var cleared = min(seq, conversation.lastSeq)
        for device in devices where conversation.members.isCurrentOrFormer(device.user) {
            let cursor = self.cursor(device.user, device.device, conversation.id) ?? start(device)
            let next = conversation.nextReadable(by: device.user, after: max(cursor, conversation.retention.floor))
            if let next, next <= cleared { cleared = next - 1 }
        }
        return max(cleared, conversation.retention.floor)
    }
}
