import RoostChat
import RoostModel
import RoostNode

/// Connects the server's features to the simulation. It lists their checkers, and holds the simulated outside world
/// that they talk to, which is a receiver of webhooks.
package struct SimulatedFeatures: Sendable {
    static var watches: [any FeatureWatch.Type] {
        [
            AccessWatch.self, AdmissionWatch.self, AnswerWatch.self, FootprintWatch.self, HookWatch.self,
            ListWatch.self, RestoreWatch.self, OldCopyWatch.self, ThreadWatch.self, PollWatch.self, VoiceCallWatch.self,
            RevisionWatch.self, ButtonWatch.self, TeamWatch.self, ScheduleWatch.self, NewsWatch.self, RemovalWatch.self,
            DeviceLinkWatch.self, OpenGroupWatch.self,
        ]
    }

    /// The tables that are not part of a partition's state in memory, and so are compared on the replicas' disks.
    static var comparedTables: [CheckedTable] {
        [
            ThreadReplyRow.table, ThreadFollow.table, ThreadSighting.table, PollChange.table, AboveMarkRow.table,
            ReplacedChange.table, StoredChoiceTime.table, FrozenTotals.table,
        ]
    }

    package let webhooks: SimulationWebhooks

    init(executor: SimulationExecutor) { webhooks = SimulationWebhooks(executor: executor) }

    /// Makes the node post its webhooks to the simulated receiver. Call this method on the node's executor, before the
    /// node starts.
    func connect(_ node: Node, clock: SimulationClock) {
        let sender = SimulationWebhooks.Sender(server: webhooks, node: node.nodeID, clock: clock)
        node.assumeIsolated { $0.postWebhooks(by: sender) }
    }
}
