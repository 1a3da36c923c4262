import RoostModel

/// Sends the events of one conversation to its members' sessions in several steps, if there are more receivers than one
/// step can serve. Most events need only one step.
///
/// `LeaderStreams` runs this for each applied event. `Partition+Streams.swift` then sends each node its part of the
/// output as a `DeliverBatch`, with the next position of that node's stream.
struct FanOut: Sendable {
    private static let eventsAPass = 16
    private static let bytesAPass = 32_768

    /// The events of the current pass over the members. They are sent together, so that each socket is written once for
    /// all of them.
    private var current: [CommittedMessage]
    /// The last member to whom the current events have been sent.
    private var last: UserID?
    private var waiting: [CommittedMessage] = []

    var waitingCount: Int { waiting.count }

    /// Takes the first step. Returns nil if that step has reached all members.
    init?(
        _ events: ArraySlice<CommittedMessage>, _ state: PartitionState, _ cursors: inout PendingCursors,
        into output: inout StreamOutput
    ) {
        guard let last = Self.address(events, after: nil, state, &cursors, into: &output) else { return nil }
        current = Array(events)
        self.last = last
    }

    mutating func add(_ event: CommittedMessage) {
        // Old content must not go out after its edit or deletion was accepted. Sessions fill the gap from the log.
        if let change = event.message.change, change.kind == .edit || change.kind == .delete {
            func isOvertaken(_ former: CommittedMessage) -> Bool {
                guard let earlier = former.message.change else { return former.message.seq == change.target }
                return earlier.kind == .edit && earlier.target == change.target
            }
            current.removeAll(where: isOvertaken)
            waiting.removeAll(where: isOvertaken)
        }
        waiting.append(event)
    }

    /// Takes the next step. Returns false once all events have gone to all members.
    mutating func step(_ state: PartitionState, _ cursors: inout PendingCursors, into output: inout StreamOutput)
        -> Bool
    {
        last = Self.address(current[...], after: last, state, &cursors, into: &output)
        if last == nil {
            var bytes = 0
            current = Array(
                waiting.prefix(Self.eventsAPass).prefix { event in
                    defer { bytes += event.message.payloadBytes }
                    return bytes < Self.bytesAPass
                })
            waiting.removeFirst(current.count)
        }
        return !current.isEmpty
    }

    /// Adds deliveries of one conversation's events for the members after `after`, as many as fit in one step. Returns
    /// the last member covered, or nil if no more follow.
    private static func address(
        _ events: ArraySlice<CommittedMessage>, after: UserID?, _ state: PartitionState,
        _ cursors: inout PendingCursors, into output: inout StreamOutput
    ) -> UserID? {
        guard let first = events.first?.message else { return nil }
        let conversation = first.conversation
        guard let position = state.position(of: conversation) else { return nil }
        var connected: [(user: UserID, sessions: [SubscriptionTable.Subscriber])] = []
        var size = StepSize()
        let members = state.conversations[position].members
        let last = output.subscriptions.visit(members, since: first.seq, after: after) { user, found in
            if !found.isEmpty { connected.append((user, found)) }
            return size.add(sessions: found.count)
        }
        let committed = state.conversations[position].cursors
        for event in events {
            // A change reveals something about its message, so it goes only to users who may read that message. A
            // deletion for one user (`hide`) goes to all sessions, and those of other users skip it. Leaving it out
            // would make a gap, which would cost each of them a read.
            let revealed = event.message.change.flatMap { $0.kind == .hide ? nil : $0.target }
            for (user, sessions) in connected where state.isDelivered(event.message.seq, of: conversation, to: user) {
                if let revealed, !state.canRead(user, conversation, revealed) { continue }
                for session in sessions {
                    let cursor = cursors.cursor(of: user, session, event, committed: committed, state)
                    var target = DeliverTarget(slot: session.slot, cursor: cursor)
                    if session.wantsNotices {
                        target.notice = state.conversations.reading(position) {
                            NoticeTerms(of: event.message, for: user, in: $0)
                        }
                    }
                    output.add(target, of: event, to: session.node)
                }
            }
            output.end(event)
        }
        return last
    }
}
