internal import RoostCore
internal import RoostModel

/// Compares each direct conversation of the leader's partition with its members' accounts, which decide.
extension DirectSide {
    private static let conversationsPerPage: Int = 256

    static var reconciliation: ReconciliationStep {
        .plan { state in state.conversationCount > 0 ? [compare(after: nil, among: state.limits.partitions)] : [] }
    }

    /// - Parameter isRecheck: the page is compared for a second time, so the following pages are not.
    private static func compare(after place: ConversationID?, among partitions: Int, isRecheck: Bool = false)
        -> ReconciliationStep
    {
        .lookUp { store, partition in
            let page = try store.directSides(partition: partition, after: place, limit: conversationsPerPage)
            let recheck: ReconciliationStep = compare(after: place, among: partitions, isRecheck: true)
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
