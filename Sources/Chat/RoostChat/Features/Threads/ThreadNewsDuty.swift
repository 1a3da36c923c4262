internal import OrderedCollections
internal import RoostCore
package import RoostModel

/// A job of the partition's leader. When a reply is added, changed or deleted, it makes the sessions of the thread's
/// followers send the conversation to their clients again, because only the server knows their unread counts. Clients
/// that connect with `features=state` ask for those counts themselves.
package struct ThreadNewsDuty: Duty {
    package enum Answer: Sendable {
        case found(Errand)
        case rested
    }

    package typealias Errand = [(conversation: ConversationID, users: [UserID])]

    private struct Changed: Hashable, Sendable {
        var conversation: ConversationID
        var root: UInt64
    }

    /// The most changed threads that wait. The followers of further threads see the new count when they next load their
    /// conversation list.
    private static let maxWaiting: Int = 10_000
    private static let threadsAtOnce: Int = 1_000
    /// The pause between two rounds. However busy a thread is, its followers are told no more often than this.
    private static let pauseMilliseconds: Int = 400

    private var waiting: OrderedSet<Changed> = []
    private var isBusy: Bool = false

    package init() {}

    package var pace: DutyPace { .never }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool {
        output.committed.indices.contains { output.committed[$0].message.details?.thread != nil }
    }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .tick: return
        case .applied(let output):
            for message in output.committed.map(\.message) where waiting.count < Self.maxWaiting {
                guard let root = message.details?.thread?.root else { continue }
                waiting.append(Changed(conversation: message.conversation, root: root))
            }
        case .answered(.found(let followers)):
            let members: Errand = followers.map { id, users in (id, users.filter { state.isMember($0, of: id) }) }
            effects += [.hand(members), .wake(afterMilliseconds: Self.pauseMilliseconds, .rested)]
        case .answered(.rested): isBusy = false
        }
        guard !isBusy, !waiting.isEmpty else { return }
        let next = Array(waiting.prefix(Self.threadsAtOnce))
        let partition = state.partition
        waiting.removeFirst(next.count)
        isBusy = true
        effects.append(
            .lookUp(.messages(in: next.map(\.conversation)), failed: .found([])) { store in
                .found(
                    try next.map {
                        let users = try store.participants(in: $0.root, of: $0.conversation, partition: partition)
                        return ($0.conversation, users.filter(\.value.isFollowing).keys.sorted())
                    })
            })
    }
}
