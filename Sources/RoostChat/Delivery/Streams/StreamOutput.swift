package import RoostModel
package import RoostProtocol

/// What a leader has for its subscribers after one event, by node. Do not keep it: see `SubscriptionTable.View`.
package struct StreamOutput {
    /// The sessions that want signals, by node.
    struct Listeners {
        fileprivate var slots: [NodeID: [UInt32]] = [:]
        var count: Int { slots.values.reduce(0) { $0 + $1.count } }
    }

    /// Charges a user for a signal to so many sessions. False if they are over their rate.
    package typealias Charge = (UserID, Int) -> Bool

    /// The approximate size of a `DeliverTarget`.
    private static let targetBytes = 16

    /// Each is one `deliver` frame.
    package private(set) var deliveries: [(node: NodeID, items: [DeliverItem])] = []
    /// Never acknowledged or retried.
    package private(set) var news: [(node: NodeID, news: SessionNews)] = []
    /// Edits to propose, each of which ends a silent answer.
    package var interruptions: [SendCommand] = []
    let subscriptions: SubscriptionTable.View
    /// The deliveries from here on take more, and have so many bytes.
    private var firstOpen = 0
    private var bytes = 0

    package init(to subscriptions: SubscriptionTable.View) { self.subscriptions = subscriptions }

    // MARK: Events

    /// In nanoseconds: a few times what the busiest node needs for its sockets, and for the frames in them.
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

    /// The event has all its targets. The frames end here if they are full.
    mutating func end(_ event: CommittedMessage) {
        bytes += event.message.payloadBytes
        if bytes >= ReadLimits.bytes { (firstOpen, bytes) = (deliveries.count, 0) }
    }

    // MARK: Signals

    /// - Parameter wantingState: if it is set, only the sessions that have `features=state` count, or only the others.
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

    /// Only sessions with `features=state` are told.
    mutating func tell(_ users: [UserID], that what: Outdated, in conversation: ConversationID) {
        tell(listeners(users, wantingState: true), .outdated(what), in: conversation)
    }

    /// Sessions without `features=state` learn of new counts only from a whole description.
    package mutating func describe(_ conversation: ConversationID, toStatelessSessionsOf users: [UserID]) {
        tell(listeners(users, wantingState: false), .changed, in: conversation)
    }

    /// Of a new name or avatar.
    package mutating func tell(_ users: [UserID], of person: Person, charge: Charge) {
        let listeners = listeners(users)
        guard charge(person.user, listeners.count) else { return }
        // No session looks at the conversation of a text that needs no focus.
        tell(listeners, .text(UserFrame(person).text), in: ConversationID(direct: person.user, person.user))
    }
}
