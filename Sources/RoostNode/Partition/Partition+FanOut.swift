import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel

/// Events of one conversation that have more receivers than one step can serve.
struct FanOut: Sendable {
    /// These go to the members together, so that a socket is written once for all of them.
    var current: [CommittedMessage]
    /// They have gone to the members up to this one.
    var last: UserID?
    var waiting: [CommittedMessage] = []
}

/// Delivers events in steps, with pauses in which other conversations' messages pass. The leader sets the pace for the
/// receiving nodes too, where writing to sockets is most of the work. Most events need only one step.
extension Partition {
    static let membersAStep = 512
    static let sessionsAStep = 64
    private static let eventsAPass = 16
    private static let bytesAPass = 32_768
    /// With so many waiting, changes of members, name or avatar wait, which leaves room for messages.
    private static let busyAnnouncements = 64
    /// With so many, sends to the conversation are refused.
    private static let busyEvents = 256
    /// With so many, there are no more pauses.
    private static let maxEvents = 1_024
    /// The approximate size of a `DeliverTarget`.
    private static let targetBytes = 16

    /// What goes into the next `deliver` frame of each node.
    private struct Outgoing {
        var items: [(node: NodeID, list: [DeliverItem])] = []
        var bytes = 0

        /// In nanoseconds: a few times what the busiest node needs for its sockets, and for the frames in them.
        var pause: UInt64 {
            let work = items.map { _, list in
                let targets = list.map(\.targets.count)
                return (targets.max() ?? 0) * 150_000 + targets.reduce(0, +) * 20_000
            }
            return UInt64(min(500_000 + (work.max() ?? 0), 10_000_000))
        }

        mutating func add(_ target: DeliverTarget, of event: CommittedMessage, to node: NodeID) {
            let place = items.firstIndex { $0.node == node } ?? items.count
            if place == items.count { items.append((node, [])) }
            let last = items[place].list.count - 1
            if last >= 0, items[place].list[last].index == event.index {
                items[place].list[last].targets.append(target)
            } else {
                items[place].list.append(DeliverItem(index: event.index, message: event.message, targets: [target]))
            }
            bytes += targetBytes
        }
    }

    func isFanOutBehind(_ conversation: ConversationID) -> Bool {
        fanOuts[conversation]?.waiting.count ?? 0 >= Self.busyEvents
    }

    func mustWaitForFanOut(_ command: Command) -> Bool {
        guard case .other(let command) = command, let conversation = command.extendedConversation else { return false }
        return fanOuts[conversation]?.waiting.count ?? 0 >= Self.busyAnnouncements
    }

    func deliver(_ committed: [CommittedMessage]) {
        guard !subscriptions.isEmpty else { return fanOuts.removeAll() }
        var outgoing = Outgoing()
        for place in committed.indices {
            let conversation = committed[place].message.conversation
            if fanOuts[conversation] != nil {
                enqueue(committed[place], &outgoing)
            } else if let last = step(committed[place...place], after: nil, &outgoing) {
                fanOuts[conversation] = FanOut(current: [committed[place]], last: last)
            }
        }
        endStep(&outgoing)
    }

    private func enqueue(_ event: CommittedMessage, _ outgoing: inout Outgoing) {
        let conversation = event.message.conversation
        // Old content must not go out after its edit or deletion was accepted. Sessions fill the gap from the log.
        if let change = event.message.change, change.kind == .edit || change.kind == .delete {
            func isOvertaken(_ former: CommittedMessage) -> Bool {
                guard let earlier = former.message.change else { return former.message.seq == change.target }
                return earlier.kind == .edit && earlier.target == change.target
            }
            fanOuts[conversation]?.current.removeAll(where: isOvertaken)
            fanOuts[conversation]?.waiting.removeAll(where: isOvertaken)
        }
        fanOuts[conversation]?.waiting.append(event)
        while fanOuts[conversation]?.waiting.count ?? 0 > Self.maxEvents { continueFanOut(conversation, &outgoing) }
    }

    private func endStep(_ outgoing: inout Outgoing) {
        defer { send(&outgoing) }
        guard !fanOuts.isEmpty, !isFanOutScheduled else { return }
        isFanOutScheduled = true
        schedule(after: outgoing.pause) { partition in
            partition.isFanOutScheduled = false
            var outgoing = Outgoing()
            if let conversation = partition.fanOuts.keys.first { partition.continueFanOut(conversation, &outgoing) }
            partition.endStep(&outgoing)
        }
    }

    /// Takes one step, and puts the conversation at the end of the line.
    private func continueFanOut(_ conversation: ConversationID, _ outgoing: inout Outgoing) {
        guard var fanOut = fanOuts.removeValue(forKey: conversation) else { return }
        fanOut.last = step(fanOut.current[...], after: fanOut.last, &outgoing)
        if fanOut.last == nil {
            var bytes = 0
            fanOut.current = Array(
                fanOut.waiting.prefix(Self.eventsAPass).prefix { event in
                    defer { bytes += event.message.payloadBytes }
                    return bytes < Self.bytesAPass
                })
            fanOut.waiting.removeFirst(fanOut.current.count)
        }
        if !fanOut.current.isEmpty { fanOuts[conversation] = fanOut }
    }

    /// Addresses events of one conversation to its next members. Returns the last of those, or nil if no more follow.
    private func step(_ events: ArraySlice<CommittedMessage>, after: UserID?, _ outgoing: inout Outgoing) -> UserID? {
        guard let first = events.first?.message else { return nil }
        let conversation = first.conversation
        let subscriptions = subscriptions
        var connected: [(user: UserID, sessions: [SubscriptionTable.Subscriber])] = []
        var (members, sessions) = (0, 0)
        func visit(_ user: UserID) -> Bool {
            let found = subscriptions.subscribers(of: user)
            if !found.isEmpty { connected.append((user, found)) }
            members += 1
            sessions += found.count
            return members < Self.membersAStep && sessions < Self.sessionsAStep
        }
        let last = inPlace(&state) { $0.visitMembers(of: conversation, since: first.seq, after: after, visit) }
        func canRead(_ user: UserID, _ seq: UInt64) -> Bool { inPlace(&state) { $0.canRead(user, conversation, seq) } }
        for event in events {
            // A change reveals something about its message, so it goes only to those who may read that. A deletion for
            // one user goes to all, and the others step over it: a gap would cost each of them a read.
            let revealed = event.message.change.flatMap { $0.kind == .hide ? nil : $0.target }
            for (user, sessions) in connected where canRead(user, event.message.seq) {
                if let revealed, !canRead(user, revealed) { continue }
                for session in sessions {
                    let target = DeliverTarget(slot: session.slot, cursor: cursor(of: user, session, event))
                    outgoing.add(target, of: event, to: session.node)
                }
            }
            outgoing.bytes += event.message.payloadBytes
            if outgoing.bytes >= Self.replyBytes { send(&outgoing) }
        }
        return last
    }

    private func send(_ outgoing: inout Outgoing) {
        let (partition, term) = (id, inPlace(&raft) { $0.term })
        for (target, items) in outgoing.items {
            node.onCore {
                let position = $0.subscriptions.advance(partition, to: target)
                let batch = DeliverBatch(partition: partition, term: term, position: position, items: items)
                $0.send(stream: .deliver([batch]), to: target)
            }
        }
        outgoing = Outgoing()
    }
}
