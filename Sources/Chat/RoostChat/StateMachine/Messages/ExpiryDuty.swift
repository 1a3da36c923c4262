package import RoostModel

/// Expired messages that have not been deleted yet.
package struct ExpiringMessages: Sendable {
    package struct Item: Sendable, Equatable {
        package var conversation: ConversationID
        package var seq: UInt64
        package var sender: UserID
        package init(conversation: ConversationID, seq: UInt64, sender: UserID) {
            self.conversation = conversation
            self.seq = seq
            self.sender = sender
        }
    }
    package var due: [Item] = []
    /// The earliest time at which a message expires, counting those in `due`. It is nil if no message expires.
    package var next: Int64?
    package init() {}
}

/// A job of the partition's leader, which deletes expired messages. Such messages are unreadable at once. Soon
/// afterwards the leader deletes them as their sender would, which removes the content from every disk and notifies
/// clients.
package struct ExpiryDuty: Duty {
    package enum Answer: Sendable {
        case found(ExpiringMessages)
        case unreadable
        case decided(CommandResult)
        case woken
    }

    /// The most expired messages that one sweep deletes. The rest waits for the next sweep.
    private static let messagesPerSweep = 256
    /// The pause between two sweeps while there is a backlog. It leaves the disks and the readers' sessions free for
    /// new messages.
    private static let pauseMilliseconds = 20

    /// The earliest time at which a message may expire, in microseconds since 1970. It is 0 if that is unknown.
    private var next: Int64 = 0
    /// How many deletions have no result yet. It is 1 during the search for expired messages.
    private var pending = 0
    /// How many deletions of this sweep were accepted.
    private var deleted = 0
    private var takesNewest = false
    private var generator: SeededGenerator

    package init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { earliest(in: output) < next }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected: break
        case .applied(let output): next = min(next, earliest(in: output))
        case .tick, .answered(.woken):
            guard pending == 0, next <= now.cluster, let time = now.removal else { return }
            pending = 1
            deleted = 0
            next = .max
            // Sweeps take the oldest and the newest expired messages in turn, so that one user's many messages do not
            // delay everybody else's.
            takesNewest.toggle()
            effects.append(
                .lookUp(.everything, failed: .unreadable) { [takesNewest, partition = state.partition] store in
                    let found = try store.expiring(
                        partition: partition, by: time, newestFirst: takesNewest, limit: Self.messagesPerSweep)
                    return .found(found)
                })
        case .answered(.unreadable):
            pending = 0
            next = 0
        case .answered(.found(let found)):
            pending = found.due.count
            next = min(next, found.next ?? .max)
            // A deletion may be refused if the message is already deleted, or its sender is over the rate limit on
            // deliveries. A later sweep retries it.
            for message in found.due {
                let id = MessageID(.version4(using: &generator))
                let command = SendCommand(
                    .delete, of: message.seq, in: message.conversation, by: message.sender, id: id)
                effects.append(.decide(.send(command), in: state.partition, then: Answer.decided))
            }
        case .answered(.decided(let result)):
            pending -= 1
            guard case .sent = result else { return }
            deleted += 1
            if deleted == Self.messagesPerSweep {
                effects.append(.wake(afterMilliseconds: Self.pauseMilliseconds, .woken))
            }
        }
    }

    private func earliest(in output: ApplyOutput) -> Int64 {
        var earliest = Int64.max
        for case .message(let row) in output.changes where row.expiresAt > 0 { earliest = min(earliest, row.expiresAt) }
        return earliest
    }
}
