package import RoostModel

/// Collects the deliveries and news that a leader has for its subscribers, by node, while it handles one event.
///
/// Do not keep this value. It shares storage with the table of subscriptions, which would then be copied at its next
/// change.
package struct StreamOutput {
    /// Sessions that have asked for signals such as typing and receipts, by node.
    struct Listeners {
        fileprivate var slots: [NodeID: [UInt32]] = [:]
        var count: Int { slots.values.reduce(0) { $0 + $1.count } }
    }

    /// Charges a user's rate limit for a signal to the given number of sessions. Returns false if the user is over the
    /// limit.
    package typealias Charge = (UserID, Int) -> Bool

    /// The approximate size in bytes of a `DeliverTarget`, which names one receiving session.
    private static let targetBytes = 16

    /// The events to deliver. Each element becomes one `deliver` frame to a node.
    package private(set) var deliveries: [(node: NodeID, items: [DeliverItem])] = []
    /// The signals and other news for sessions. They are never acknowledged or retried one by one.
    package private(set) var news: [(node: NodeID, news: SessionNews)] = []
    /// The edits to propose, each of which ends a streamed answer whose sender has gone silent or may not continue.
    package var interruptions: [SendCommand] = []
    let subscriptions: SubscriptionTable.View
    /// The index of the first element of `deliveries` that can still take more events.
    private var firstOpen = 0
    /// The total size of the deliveries from `firstOpen` on.
    private var bytes = 0

    package init(to subscriptions: SubscriptionTable.View) { self.subscriptions = subscriptions }

    // MARK: Events

    /// How many nanoseconds the leader pauses after this output. That is a few times as long as the busiest receiving
    /// node needs for its sockets, and for the frames that it writes to them.
    var pause: UInt64 {
        let work = deliveries[firstOpen...].map { _, items in
            let targets = items.map(\.targets.count)
            return (targets.max() ?? 0) * 150_000 + targets.reduce(0, +) * 20_000
        }
        return UInt64(min(500_000 + (work.max() ?? 0), 10_000_000))
    }

    mutating func add(_ target: DeliverTarget, of event: CommittedMessage, to node: NodeID) {
        var place = firstOpen
        while place < deliveries.count, deliveries[place].node != node { place += 1 }
        if place == deliveries.count { deliveries.append((node, [])) }
        let last = deliveries[place].items.count - 1
        if last >= 0, deliveries[place].items[last].index == event.index {
            deliveries[place].items[last].targets.append(target)
        } else {
            deliveries[place].items.append(DeliverItem(index: event.index, message: event.message, targets: [target]))
        }
        bytes += Self.targetBytes
    }

    /// Call this once all targets of the event have been added. If the open frames are full, later events start new
    /// frames.
    mutating func end(_ event: CommittedMessage) {
        bytes += event.message.payloadBytes
        if bytes >= ReadLimits.bytes {
            firstOpen = deliveries.count
            bytes = 0
        }
    }

    // MARK: Signals

    /// Returns those of the users' sessions that want signals.
    /// - Parameter wantingState: true selects only the sessions with `features=state`, false only the others, and nil
    ///   all.
    func listeners(_ users: [UserID], wantingState: Bool? = nil) -> Listeners {
        listeners(users) { _, session in session.wantsState == wantingState ?? session.wantsState }
    }

    func listeners(_ users: [UserID], where isWanted: (UserID, SubscriptionTable.Subscriber) -> Bool) -> Listeners {
        var found = Listeners()
        for user in users {
            for subscriber in subscriptions.subscribers(of: user)
            where subscriber.signals && isWanted(user, subscriber) {
                found.slots[subscriber.node, default: []].append(subscriber.slot)
            }
        }
        return found
    }

    mutating func tell(_ listeners: Listeners, _ kind: SessionNews.Kind, in conversation: ConversationID) {
        for (node, slots) in listeners.slots.sorted(by: { $0.key < $1.key }) {
            news.append((node, SessionNews(kind, in: conversation, for: slots)))
        }
    }

    package mutating func tell(_ users: [UserID], _ kind: SessionNews.Kind, in conversation: ConversationID) {
        tell(listeners(users), kind, in: conversation)
    }

    /// Tells the users' sessions that a part of the conversation is out of date. Only sessions with `features=state`,
    /// which are sent new copies of whatever changes, are told.
    mutating func tell(_ users: [UserID], that what: Outdated, in conversation: ConversationID) {
        tell(listeners(users, wantingState: true), .outdated(what), in: conversation)
    }

    /// Makes the users' sessions without `features=state` look up the whole conversation again, which is the only way
    /// in which they learn of new unread counts.
    package mutating func describe(_ conversation: ConversationID, toStatelessSessionsOf users: [UserID]) {
        tell(listeners(users, wantingState: false), .changed, in: conversation)
    }
}
