import NIOCore
import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Signals travel from a session's node to the conversation's leader, and from there to the members' sessions. They are
/// never acknowledged or retried.
extension Partition {
    /// The users' sessions that want signals, by node.
    func listeners(_ users: [UserID]) -> [NodeID: [UInt32]] {
        let subscriptions = subscriptions
        var slots: [NodeID: [UInt32]] = [:]
        for user in users {
            for subscriber in subscriptions.subscribers(of: user) where subscriber.signals {
                slots[subscriber.node, default: []].append(subscriber.slot)
            }
        }
        return slots
    }

    func tell(_ listeners: [NodeID: [UInt32]], _ news: SessionNews.Kind, in conversation: ConversationID) {
        for (target, slots) in listeners.sorted(by: { $0.key < $1.key }) {
            let frame = PeerFrame.news([SessionNews(news, in: conversation, for: slots)])
            node.onCore { $0.send(signal: frame, to: target) }
        }
    }

    func signal(_ signal: ClientSignal, from user: UserID) {
        // A user who has blocked the other does not reveal what they are doing.
        guard isLeader, load(signal.conversation, for: user), state.isMember(user, of: signal.conversation),
            state.changesEnd(for: user, in: signal.conversation) == .max
        else { return }
        if state.isLarge(signal.conversation) { return broadcast(signal, from: user) }
        let listeners = listeners(state.receivers(of: signal.conversation))
        guard mayDeliver(of: user, to: listeners.values.reduce(0) { $0 + $1.count }) else { return }
        switch signal.kind {
        case .typing(let isTyping):
            let users = typing.note(user, isTyping: isTyping, in: signal.conversation, now: context.clock.now())
            if let users { tell(listeners, .typing(users), in: signal.conversation) }
        }
    }

    /// Groups up to this size get receipts per member. Larger ones get counts.
    private static let receiptMembers = 100

    /// Sends receipts for cursors that advanced. Cursors are committed at most once a second.
    func tellReceipts(_ changes: [StateChange]) {
        guard !subscriptions.isEmpty else { return }
        var moved: OrderedDictionary<ConversationID, Set<UserID>> = [:]
        for change in changes {
            guard case .cursor(let cursor) = change else { continue }
            moved[cursor.conversation, default: []].insert(cursor.user)
            if cursor.device == .reader { tellOwnDevices(of: cursor) }
        }
        for (conversation, users) in moved {
            if state.isLarge(conversation) {
                broadcast(.receipts, in: conversation)
                continue
            }
            let members = state.members(of: conversation)
            let isLarge = members.count > Self.receiptMembers
            func tell(_ viewers: [UserID], as viewer: UserID?) {
                let listeners = listeners(viewers)
                guard !listeners.isEmpty else { return }
                let marks = state.marks(of: conversation, isLarge ? members : users.sorted(), for: viewer)
                let frame = ReceiptsFrame(
                    conversation: conversation, isLarge ? .count(ReceiptCount(of: marks)) : .marks(marks))
                self.tell(listeners, .text(frame.text, needsFocus: isLarge), in: conversation)
            }
            tell(members.filter { !state.hidesReceipts($0) }, as: nil)
            // Users who hide their receipts see only their own read mark.
            if !isLarge { for user in members where state.hidesReceipts(user) { tell([user], as: user) } }
        }
    }

    /// What was read on one device changes the counts on the others. Users with a single device are spared the read.
    private func tellOwnDevices(of mark: CursorAdvance) {
        let connected = subscriptions.subscribers(of: mark.user)
        guard let listener = connected.first(where: \.signals) else { return }
        let known = state.cursors(of: mark.conversation, [mark.user]).map(\.device) + connected.map(\.device)
        if known.contains(where: { $0 != .reader && $0 != listener.device }) {
            tellNews(of: mark.conversation, to: [mark.user])
        }
    }

    /// Notifies the users that the conversation has changed.
    func tellNews(of conversation: ConversationID, to users: [UserID]) {
        tell(listeners(users), .changed, in: conversation)
    }
}

extension Node {
    /// Sends the signal to the conversation's leader. Drops it if there is no leader.
    func signal(_ signal: ClientSignal, from user: UserID) {
        let partition = PartitionID(of: signal.conversation.uuid, count: partitionCount)
        guard let leader = leader(of: partition) else { return }
        send(signal: .signals([UserSignal(signal, from: user)]), to: leader)
    }

    func received(_ signals: [UserSignal]) {
        for item in signals {
            let partition = PartitionID(of: item.signal.conversation.uuid, count: partitionCount)
            partitions[partition]?.onCore { $0.signal(item.signal, from: item.user) }
        }
    }

    func received(_ news: [SessionNews]) {
        for news in news {
            for slot in news.slots { sessions[slot]?.session.onCore { $0.tell(news) } }
        }
    }

    /// Signals are dropped first when a link is congested.
    func send(signal frame: PeerFrame, to node: NodeID) {
        guard context.transport.queuedBytes(to: node) < configuration.limits.maxLinkQueueBytes / 16 else { return }
        send(stream: frame, to: node)
    }
}
