package import NIOCore
package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Returns the next events of a partition's log.
package struct EventsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The log index after which the events begin. Nil asks only where the log ends.
    package var after: UInt64?
    /// Whether the caller will ask again soon. An empty result then needs no proof of leadership, which would wake an
    /// idle Raft group.
    package var isPolling: Bool
    package init(after: UInt64?, isPolling: Bool = false) {
        self.after = after
        self.isPolling = isPolling
    }

    static var tag: UInt8 { 96 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.isPolling) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<EventsAnswer> {
        let partition = replica.partition
        let time = replica.time
        let applied = replica.state.appliedIndex
        let after = after ?? applied
        guard after <= applied else { return .refuse(.invalid) }
        guard after < replica.state.lastEventIndex else { return .answer(EventsAnswer(through: after)) }
        return .lookUp(for: nil, .everything) {
            try $0.events(partition: partition, after: after, through: applied, limit: Self.entriesPerResult, at: time)
        } then: { page, replica in
            // If the replica was removed from this node, its tables may have been cleared during the lookup.
            guard !replica.isGone, page.through > after else { return .refuse(.unavailable) }
            return .load(page.needs) { replica in
                .answer(
                    EventsAnswer(
                        events: page.events.compactMap(EventDescriber(replica.state).webhookEvent),
                        through: page.through,
                        hasMore: page.through < replica.state.lastEventIndex))
            }
        }
    }

    func audience(in state: PartitionState) -> ReadAudience {
        guard isPolling, let after, after >= state.lastEventIndex, after <= state.appliedIndex else {
            return .provenLeader
        }
        return .leader
    }

    private static let entriesPerResult = 100
}

package struct EventsAnswer: Sendable, Equatable, WireRecord {
    package var events: [WebhookEvent] = []
    /// The log index after which the next read continues.
    package var through: UInt64
    package var hasMore: Bool = false

    package static var fields: some WireFields<Self> { FieldList({ ($0.events, $0.through, $0.hasMore) }, Self.init) }
}

/// An event as an application's server gets it.
package struct WebhookEvent: Sendable, Equatable, WireRecord {
    /// The event's id, which is the same whenever the event is sent again.
    package var id: String
    package var type: String
    /// When the event happened, in microseconds since 1970.
    package var time: Int64
    /// The event's payload, as one JSON value.
    package var data: ByteBuffer
    package init(id: String, type: String, time: Int64, data: ByteBuffer) {
        self.id = id
        self.type = type
        self.time = time
        self.data = data
    }

    package var json: ByteBuffer {
        var text = JSONText(capacity: data.readableBytes + 128)
        text.object {
            $0.field("id", id)
            $0.field("type", type)
            $0.field("timestamp", Timestamps.rfc3339(time))
            $0.field("data", data)
        }
        return text.bytes
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.type, $0.time, $0.data) }, Self.init) }
}

/// Returns the status of the *feeds* that a partition's leader runs. A feed delivers the partition's events to one
/// webhook.
package struct FeedsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 97 }

    package func answer(in replica: ReplicaView) -> ReadStep<[FeedStatus]> {
        .answer(replica.feedStatuses)
    }
}

package struct FeedStatus: Sendable, Equatable, WireRecord {
    package var name: String
    /// The number of log entries between the feed's position and the newest event.
    package var lag: UInt64
    package var pauseReason: String?
    /// Why the last attempt failed, if it did.
    package var error: String?

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.name, $0.lag, $0.pauseReason, $0.error) }, Self.init)
    }
}

/// Tells the node, before it asks the `before_send` hook, whether the result of a send is already settled, and to what
/// kind of conversation the send goes.
package struct SendPreviewRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var send: SendCommand
    package init(_ send: SendCommand) {
        self.send = send
        // The content is copied, because this read is kept for a while and a decoded send would keep the socket's whole
        // buffer in memory.
        self.send.content = ByteBuffer(buffer: send.content)
    }

    static var tag: UInt8 { 98 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(send.conversation) }
    var needs: StateNeeds { .conversations([send.conversation], for: send.sender) }
    package static var fields: some WireFields<Self> { FieldList({ $0.send }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<SendPreview> {
        .answer(SendPreview(of: send, in: replica.state, known: replica.known, at: replica.time))
    }
}

package struct SendPreview: Sendable, Equatable, WireRecord {
    /// The send's result, if it repeats an accepted send or would be refused. Otherwise it is nil.
    package var result: CommandResult?
    package var type: ConversationType
    package var name: String?
    /// The other member of a direct conversation.
    package var peer: UserID?

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.result, $0.type, $0.name, $0.peer) }, Self.init)
    }
}

extension SendPreview {
    init(of send: SendCommand, in state: PartitionState, known: some KnownMessages, at now: Int64) {
        // Whether a member may edit a message is decided later, when that message is looked up.
        let isEditByMember = send.change != nil && state.isMember(send.sender, of: send.conversation)
        var refusal = isEditByMember ? nil : state.refusal(of: send, at: now)
        // Slow mode is checked only when the send is proposed, because that result tells the sender how long to wait.
        if case .tooSoon = refusal { refusal = nil }
        let result = state.answer(toRepeated: send, known: known) ?? refusal
        guard let position = state.position(of: send.conversation) else {
            let isDirect = send.peer != send.sender
            self.init(result: result, type: isDirect ? .direct : .self, name: nil, peer: isDirect ? send.peer : nil)
            return
        }
        let conversation = state.conversations[position]
        let peer = conversation.isDirect ? conversation.members.users.first { $0 != send.sender } : nil
        self.init(result: result, type: conversation.type, name: conversation.name, peer: peer)
    }
}

extension ReplicaView {
    /// The status of each feed. The list is empty unless this replica is the leader.
    package var feedStatuses: [FeedStatus] { duties.compactMap { ($0.duty as? FeedDuty)?.status(in: state) } }
}
