import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Writes what the delivery window lets through, and reads the rest from the log.
extension Device {
    /// So much content in a backlog counts as one more delivery.
    private static let bytesOfADelivery = 256

    /// A message from a stream. `tail` is the frame after its delivery number, encoded once for all receivers.
    func deliver(_ message: Message, to target: DeliverTarget, tail: ByteBuffer) {
        guard socket != nil else { return }
        let cursor = target.cursor
        reviewWatched(after: message)
        let (isOwn, written) = (isPassedOver(message), wantsState ? window.written(of: message.conversation) : nil)
        let decision = window.offer(
            conversation: message.conversation, seq: message.seq, cursor: cursor, own: isOwn, into: &windowActions)
        if wantsState, written ?? cursor < message.seq, window.written(of: message.conversation) == message.seq {
            noteUpdates(after: message, isPassedOver: isOwn, isLate: false)
        }
        if case .write(let n) = decision { writeMessage(n, message, tail, isLate: false, target.notice) }
        performWindowActions()
    }

    /// Skips the device's own events, and changes if it did not ask for them. A tally is sent even to its author,
    /// because one event merges several users' choices.
    private func isPassedOver(_ message: Message) -> Bool {
        if let change = message.change {
            guard request.features.contains(.changes) else { return true }
            if change.kind == .hide { return message.sender != request.user }
            if case .extended(let own) = change.kind, request.features.isDisjoint(with: .init(names: [own.feature])) {
                return true
            }
            if change.kind.tally != nil { return false }
        }
        return message.originDevice == request.device && message.sender == request.user
    }

    private func writeMessage(_ n: UInt64, _ message: Message, _ tail: ByteBuffer, isLate: Bool, _ terms: NoticeTerms) {
        context.counters.delivered.increment()
        write(OutgoingFrame(message.change == nil ? .message : .changed, n: n, tail: tail))
        if request.features.contains(.streams) { followAnswer(message, isLate: isLate) }
        if wantsNotices { giveNotice(of: message, on: terms) }
    }

    func unread(_ conversation: ConversationID, cursor: UInt64, head: UInt64, lost: ClosedRange<UInt64>?) {
        outdated.noteUnread(conversation, in: context.partition(of: conversation))
        if let lost { skip(conversation, cursor: cursor, lost) }
        window.unread(conversation: conversation, cursor: cursor, head: head, into: &windowActions)
        performWindowActions()
    }

    private func skip(_ conversation: ConversationID, cursor: UInt64, _ lost: ClosedRange<UInt64>) {
        guard let told = window.skip(conversation: conversation, cursor: cursor, lost: lost, into: &windowActions)
        else { return }
        write(SkippedFrame(conversation: conversation, from: told.lowerBound, to: told.upperBound))
    }

    /// Subscribes to those that are new. Their leaders say what is unread, so it misses nothing that was sent before.
    func follow(_ partitions: PartitionSet) {
        // A held session has not subscribed to its first partitions yet, and must not take them for new ones.
        if isHeld, partitions.all.allSatisfy({ self.partitions.all[$0] }) { return }
        release()
        let new = node.onCore { $0.streams.join(self, to: partitions) }
        self.partitions.add(new)
        if wantsNews, request.describe != nil { outdated.expect(new) }
    }

    /// The session opens when every partition that it began with has answered.
    func opened(by partition: PartitionID) {
        let wasLast = partitions.noteAnswer(of: partition)
        describeConversations(ofNew: partition)
        repeatReadMarks(in: partition)
        guard wasLast else { return }
        window.opened(into: &windowActions)
        performWindowActions()
    }

    /// A partition has had no leader for too long, so the session opens without it.
    func openIncomplete() {
        guard partitions.stopWaiting(), request.speaksRoostV1, !window.isCaughtUp else { return }
        write(CaughtUpFrame(incomplete: true))
    }

    func performWindowActions() {
        while !windowActions.isEmpty {
            let batch = exchange(&windowActions, with: [])
            for action in batch {
                switch action {
                case .advance(let conversation, let seq): advanceCursor(of: conversation, towards: seq)
                case .caughtUp:
                    updates.beginCatchingUp()
                    writeCaughtUpIfDue()
                case .read(let conversation, let after, let limit):
                    guard affordsBacklog(of: conversation, after: after, limit: limit) else { break }
                    readBacklog(conversation, after: after, limit: limit)
                }
            }
        }
    }

    /// Cursors are committed in batches, about a second later. Whatever lies above the committed cursor is sent again in the
    /// device's next session.
    func advanceCursor(of conversation: ConversationID, towards wanted: UInt64) {
        let seq: UInt64 = updates.advance(conversation, towards: wanted)
        let advance = CursorAdvance(user: request.user, device: request.device, conversation: conversation, seq: seq)
        if seq > 0 || wanted == 0 { node.onCore { $0.acks.note(advance) } }
    }

    /// Waits for the user's turn: with new devices, anybody can have their whole history sent again and again.
    private func readBacklog(_ conversation: ConversationID, after: UInt64, limit: Int) {
        guard socket != nil else { return }
        if let wait = user.onCore({ $0.wait(for: .backlog) }) {
            schedule(after: wait) { $0.readBacklog(conversation, after: after, limit: limit) }
            return
        }
        let head = window.head(of: conversation)
        chargeBacklog(min(limit, Int(clamping: head - min(head, after))))
        let read = BacklogRead(of: conversation, for: user.id, after: after, since: startAt, limit: UInt32(limit))
        guard !wantsState else { return readBacklogWithUpdates(read, head: head) }
        node.onCore {
            $0.backlog(read, of: conversation, head: head) { [weak self] backlog in
                self?.onCore { $0.backlogRead(conversation, after: after, backlog) }
            }
        }
    }

    private func chargeBacklog(_ deliveries: Int) {
        user.onCore { $0.charge(.backlog, deliveries, now: $0.context.clock.now()) }
    }

    func backlogRead(_ conversation: ConversationID, after: UInt64, _ backlog: Backlog?) {
        guard socket != nil else { return }
        guard let backlog, backlog.through > after || !backlog.messages.isEmpty || backlog.lost != nil else {
            // No leader, busy storage or a lagging replica. Try again later.
            schedule(afterMilliseconds: 200) { $0.endRead(conversation, through: nil, last: after) }
            return
        }
        chargeBacklog(backlog.messages.reduce(0) { $0 + $1.payloadBytes } / Self.bytesOfADelivery)
        if let lost = backlog.lost { skip(conversation, cursor: after, lost) }
        for message in backlog.messages {
            reviewWatched(after: message)
            let (isOwn, written) = (isPassedOver(message), window.written(of: conversation))
            let decision = window.readMessage(
                conversation: conversation, seq: message.seq, own: isOwn, into: &windowActions)
            if wantsState, window.written(of: conversation) != written {
                noteUpdates(after: message, isPassedOver: isOwn, isLate: true)
            }
            if case .write(let n) = decision {
                context.counters.redelivered.increment()
                writeMessage(n, message, MessageFrame.encodeTail(message), isLate: true, .unknown)
            }
        }
        endRead(conversation, through: backlog.through, last: backlog.messages.last?.seq ?? after)
    }

    private func endRead(_ conversation: ConversationID, through: UInt64?, last: UInt64) {
        guard socket != nil else { return }
        window.readEnded(conversation: conversation, through: through, last: last, into: &windowActions)
        performWindowActions()
    }

    // MARK: Acknowledgements

    /// False if `n` was never sent.
    func acknowledge(_ n: UInt64) -> Bool {
        let before = window.unacknowledged
        guard window.acknowledge(n, into: &windowActions) else { return false }
        context.counters.acknowledged.increment(by: UInt64(before - window.unacknowledged))
        updates.acknowledge(n)
        performWindowActions()
        releaseCursors()
        resumeUpdates()
        return true
    }
}
