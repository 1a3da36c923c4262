internal import OrderedCollections
internal import RoostCore
package import RoostModel

/// Tells the sessions of a thread's followers to describe the conversation again when a reply has come, changed or gone,
/// because only the server knows their counts. Sessions with `features=state` ask for those by themselves.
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

    /// Beyond this, followers see the new count with their next list.
    private static let maxWaiting: Int = 10_000
    private static let threadsAtOnce: Int = 1_000
    /// However busy a thread is, its followers are told no more often than this.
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
        let next: [Changed] = Array(waiting.prefix(Self.threadsAtOnce))
        let partition: PartitionID = state.partition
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
