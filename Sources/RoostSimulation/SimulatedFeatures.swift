import RoostChat
import RoostModel
import RoostNode

/// The features of a node that reach beyond the cluster: the world that they talk to, and who checks them.
package struct SimulatedFeatures: Sendable {
    static var watches: [any FeatureWatch.Type] {
        [
            AccessWatch.self, AdmissionWatch.self, AnswerWatch.self, FootprintWatch.self, HookWatch.self,
            ListWatch.self, RestoreWatch.self, OldCopyWatch.self, ThreadWatch.self, PollWatch.self, VoiceCallWatch.self,
            RevisionWatch.self, ButtonWatch.self, TeamWatch.self, ScheduleWatch.self, NewsWatch.self, RemovalWatch.self,
            DeviceLinkWatch.self,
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

    /// Call on the node's executor, before it starts.
    func connect(_ node: Node, clock: SimulationClock) {
        let sender = SimulationWebhooks.Sender(server: webhooks, node: node.nodeID, clock: clock)
        node.assumeIsolated { $0.postWebhooks(by: sender) }
    }
}
