/// The features of a node that reach beyond the cluster: the world that they talk to, and who checks them.
package struct SimulatedFeatures: Sendable {
    static var watches: [any FeatureWatch.Type] { [HookWatch.self] }

    package let webhooks: SimulationWebhooks

    init(executor: SimulationExecutor) { webhooks = SimulationWebhooks(executor: executor) }
}
