package import RoostCore
package import RoostModel

package protocol PushStore {
    /// Looks at a page of conversations. Returns those that have an event since `stamp`, and those in which a device
    /// may show an outdated notification or badge.
    func conversationsToPush(
        partition: PartitionID, activeSince stamp: Int64, after id: ConversationID?, limit: Int
    ) throws(StoreError) -> (ids: [ConversationID], next: ConversationID?)
}

/// A job of the partition's leader. It tells the node in which conversations a push notification may be due, and when
/// to check them.
package struct PushDuty: Duty {
    package enum Answer: Sendable {
        case readPage(after: ConversationID?)
        case page([ConversationID], next: ConversationID?)
        case failed(after: ConversationID?)
    }

    /// The conversations that the node must check, each after a delay in microseconds.
    package typealias Errand = [(conversation: ConversationID, delay: Int64)]

    /// How long a new leader waits before it checks conversations, in microseconds. A former leader that is still alive
    /// can record its unfinished pushes in that time.
    private static let takeoverDelay: Int64 = 2_000_000
    private static let conversationsPerPage = 1_024

    package var pace: DutyPace { .never }

    package init() {}

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { state.isPushOn }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        let partition = state.partition
        let since = now.cluster - PushRules.lifetime
        func readPage(after place: ConversationID?) -> Effects.Element {
            .lookUp(.asTheyAre, failed: .failed(after: place)) { store in
                let page = try store.conversationsToPush(
                    partition: partition, activeSince: since, after: place, limit: Self.conversationsPerPage)
                return .page(page.ids, next: page.next)
            }
        }
        switch event {
        case .elected:
            guard state.isPushOn, !state.limits.planted.contains(.pushesNotResumed) else { return }
            // The cache has the most recently active conversations, and all whose changes are not in the tables yet.
            // The others are read from the tables, page by page.
            effects += [resume(Self.conversations(in: state, activeSince: since)), readPage(after: nil)]
        case .applied(let output):
            let ended = output.committed.lazy.filter(\.message.endsStream).map(\.message.conversation)
            let due =
                due(after: output.changes, state) + dueLines(after: output, state) + ended.map { ($0, PushRules.delay) }
            if !due.isEmpty { effects.append(.hand(due)) }
        case .tick: break
        case .answered(.readPage(let place)): effects.append(readPage(after: place))
        case .answered(.failed(let place)): effects.append(.wake(afterMilliseconds: 1_000, .readPage(after: place)))
        case .answered(.page(let ids, let next)):
            effects.append(resume(ids))
            if let next { effects.append(.wake(afterMilliseconds: max(250, ids.count * 5), .readPage(after: next))) }
        }
    }

    private func due(after changes: [StateChange], _ state: PartitionState) -> Errand {
        var due: Errand = []
        var shortened: [ConversationID] = []
        func correct(_ user: UserID, in conversation: ConversationID) {
            let delay: Int64? = state.position(of: conversation).flatMap {
                state.conversations[$0].correctionDelay(for: user)
            }
            if let delay { due.append((conversation, delay)) }
        }
        for change in changes {
            switch change {
            case .message(let row) where row.target == 0: due.append((row.conversation, PushRules.delay))
            case .cursor(let cursor) where cursor.device == .reader: correct(cursor.user, in: cursor.conversation)
            case .member(let conversation, let row): correct(row.user, in: conversation)
            case .changed(let row) where row.change.kind == .delete: shortened.append(row.conversation)
            case .stripped(let conversation, _): shortened.append(conversation)
            // Any of the changes above may have happened while a push was under way, so the device is checked again
            // when that push is recorded.
            case .row: if let mark = change.written(PushMark.self) { correct(mark.user, in: mark.conversation) }
            default: break
            }
        }
        guard !shortened.isEmpty, !state.limits.planted.contains(.deletionsNotPushed) else { return due }
        return due
            + Set(shortened).sorted().filter { state.pushState(of: $0)?.mayBeShown == true }.map {
                ($0, PushRules.delay)
            }
    }

    /// Returns the conversations in which the notification of a thread's reply may be outdated. Every cause of that,
    /// apart from a deletion, puts the user into the output's `news` or `threadNews`. The cause may also have occurred
    /// while the push was under way, so a push that was just recorded counts too.
    private func dueLines(after output: ApplyOutput, _ state: PartitionState) -> Errand {
        let pushed: [(conversation: ConversationID, users: [UserID])] = output.changes.compactMap {
            $0.written(LineMarks.self).map { ($0.conversation, [$0.user]) }
        }
        func due(_ id: ConversationID, if isShown: (ConversationState) -> Bool) -> Errand.Element? {
            state.position(of: id).flatMap { isShown(state.conversations[$0]) ? (id, 0) : nil }
        }
        // A reply that was also sent to the main line is shown in the conversation's notification, not its thread's.
        return (output.news + pushed).compactMap { id, users in due(id) { users.contains(where: $0.isLineShown) } }
            + output.threadNews.compactMap { id, user in due(id) { $0.isShown(to: user) } }
    }

    /// Has the node check conversations in which a former leader may have left pushes undone. The checks are spread out
    /// to 200 a second, so that pushes of new messages get through between them.
    private func resume(_ conversations: [ConversationID]) -> Effects.Element {
        .hand(conversations.enumerated().map { ($1, Self.takeoverDelay + Int64($0) * 5_000) })
    }
}
