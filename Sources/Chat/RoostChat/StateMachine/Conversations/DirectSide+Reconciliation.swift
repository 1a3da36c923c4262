internal import RoostCore
internal import RoostModel

/// The steps that make direct conversations agree with their members' accounts after a restore or a recovery. A
/// `DirectSide` is what a conversation has copied from one member's account: whether it blocks the other member, and
/// whether it is deleted. Where the two differ, the conversation is corrected.
extension DirectSide {
    /// The most conversations that one step compares.
    private static let conversationsPerPage: Int = 256

    static var reconciliation: ReconciliationStep {
        .plan { state in state.conversationCount > 0 ? [compare(after: nil, among: state.limits.partitions)] : [] }
    }

    /// Compares a page of conversations. A page that needed corrections is compared again later, because a correction
    /// may have crossed a user's own change.
    /// - Parameter isRecheck: whether this is such a repetition, which does not continue with the following pages.
    private static func compare(after place: ConversationID?, among partitions: Int, isRecheck: Bool = false)
        -> ReconciliationStep
    {
        .lookUp { store, partition in
            let page = try store.directSides(partition: partition, after: place, limit: conversationsPerPage)
            let recheck = compare(after: place, among: partitions, isRecheck: true)
            let homes: [PartitionID: [DirectSide]] = Dictionary(grouping: page.sides) {
                PartitionID(of: $0.user.uuid, count: partitions)
            }
            var steps: [ReconciliationStep] = homes.sorted { $0.key < $1.key }.map { home, sides in
                .ask(DirectSidesRead(sides), of: home) { wanted in
                    let commands: [Command] = zip(sides, wanted).flatMap { $0.corrections(toMatch: $1) }
                    return commands.isEmpty ? [] : [.apply(commands), .later(recheck)]
                }
            }
            if let next = page.next, !isRecheck { steps.append(compare(after: next, among: partitions)) }
            return steps
        }
    }
}
