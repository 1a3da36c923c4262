import RoostChat
import RoostModel

/// The features of a node. This is their only list, and the node calls them all alike, as `NodeFeature`s. A feature
/// that reaches outside the node gets the means for that, such as a sender of pushes, before the node starts.
struct NodeFeatures {
    let push: PushNotifier
    let webhooks: WebhookPoster
    let files: FileKeeper
    let witness: AccountWitness
    let answers: AnswerSender
    let lists: ListToucher
    let threads: ThreadKeeper
    let updates: UpdateFetcher
    let refresher: Refresher
    let notices: NoticeSender
    let switchboard: Switchboard
    let keys: KeyWatcher
    let all: [any NodeFeature]
    let screening: Screening
    let removals: RemovalQueue
    private let context: NodeContext

    init(_ parts: FeatureParts) {
        push = PushNotifier(parts)
        webhooks = WebhookPoster(parts)
        files = FileKeeper(parts)
        witness = AccountWitness(parts)
        answers = AnswerSender(parts)
        lists = ListToucher(parts)
        threads = ThreadKeeper(parts)
        updates = UpdateFetcher(parts)
        notices = NoticeSender(parts)
        refresher = Refresher(parts)
        switchboard = Switchboard(parts, notifier: push.urgent)
        keys = KeyWatcher(parts)
        all = [push, webhooks, files, witness, answers, lists, threads, updates, refresher, notices, switchboard, keys]
        screening = Screening(parts.life, parts.leaders, by: all)
        removals = RemovalQueue(parts.life, parts.leaders)
        context = parts.life.context
    }

    /// Creates all duties (background jobs) of a partition's leader. A leader gets new ones for each term.
    func duties(seed: UInt64) -> [any AnyAssignment] {
        let configuration = context.configuration
        var seeds = SeededGenerator(seed: seed)
        let ofFeatures = all.flatMap { $0.duties(seeds: &seeds) }
        let seconds = configuration.durability.retentionSeconds
        let idSeconds = configuration.durability.idRetentionSeconds
        let timeout = configuration.timing.proposalTimeoutMilliseconds
        return ofFeatures + [
            Assignment(DeviceDuty(expirySeconds: configuration.limits.deviceExpirySeconds)),
            Assignment(ExpiryDuty(seed: seeds.next())),
            Assignment(CleanupDuty(proposalTimeoutMilliseconds: timeout, seed: seeds.next())),
            Assignment(ErasureDuty()),
            Assignment(NewcomerDuty()),
            Assignment(GroupErasureDuty()),
            removals.assignment(holders: ofFeatures.compactMap { $0.duty as? any RetentionHolder }),
            Assignment(SendOrderDuty(idSeconds: seconds > 0 ? seconds + idSeconds : nil)),
            Assignment(FootprintDuty()),
            Assignment(ReconciliationDuty(proposalTimeoutMilliseconds: timeout, seed: seeds.next())),
            Assignment(ScheduleDuty(seed: seeds.next())),
            Assignment(RemovalDuty(proposalTimeoutMilliseconds: timeout, seed: seeds.next())),
            Assignment(NewDirectDuty()),
            Assignment(UnarchiveDuty()),
        ]
    }
}

/// The features' sections of `cluster.json`.
package struct FeatureSettings: Sendable, Equatable {
    package var push = PushConfig()
    package var files = FileConfig()
    package var previews: PreviewConfig = PreviewConfig()
    package var calls: VoiceCallConfig = VoiceCallConfig()
    package var offersMCP: Bool = true
    package var hooks: [HookConfig] = []
    package var beforeSend: BeforeSendConfig?
    /// How long the application's `before_send` hook may take to judge a message, in nanoseconds. This time is added to
    /// the deadline of the call that sends the message. It is nil if there is no such hook.
    var judgingTime: UInt64? { beforeSend.map { UInt64($0.timeoutMilliseconds) * 1_000_000 } }
}
