import RoostChat
import RoostModel

/// The features of a node. This is their only list: the node calls them all alike, as `NodeFeature`s. Whoever runs the
/// node gives each its way out before the start.
package final class NodeFeatures: Sendable {
    package let push: PushNotifier
    package let webhooks: WebhookPoster
    package let files: FileKeeper
    let all: [any NodeFeature]
    private let context: NodeContext

    /// The node owns its features, so they do not keep it alive.
    init(of node: Node) {
        push = PushNotifier(node)
        webhooks = WebhookPoster(node)
        files = FileKeeper(node)
        all = [push, webhooks, files]
        context = node.context
    }

    /// All duties of a partition's leader, new for its term.
    func duties(seed: UInt64) -> [any AnyAssignment] {
        let configuration = context.configuration
        var seeds = SeededGenerator(seed: seed)
        let ofFeatures = all.flatMap { $0.duties(seeds: &seeds) }
        let retention = RetentionDuty(
            seconds: configuration.durability.retentionSeconds, idSeconds: configuration.durability.idRetentionSeconds,
            holders: ofFeatures.compactMap { $0.duty as? any RetentionHolder })
        let timeout = configuration.timing.proposalTimeoutMilliseconds
        return ofFeatures + [
            Assignment(DeviceDuty(expirySeconds: configuration.limits.deviceExpirySeconds)),
            Assignment(ExpiryDuty(seed: seeds.next())),
            Assignment(CleanupDuty(proposalTimeoutMilliseconds: timeout, seed: seeds.next())),
            Assignment(retention),
        ]
    }
}
