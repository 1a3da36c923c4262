import NIOCore
internal import RoostChat
import RoostModel
import RoostNode
import RoostProtocol

/// An unreliable endpoint of a webhook. It compares what it gets with what clients were told.
final class HookWatch: FeatureWatch {
    static let rules = [
        PlantedRule(
            "feed-cursor-ahead", .feedCursorAhead, .crashes, "a webhook's cursor moves when its endpoint has answered"),
        PlantedRule("retention-ignores-feeds", .retentionIgnoresFeeds, .mixed, "retention waits for webhooks"),
    ]

    static func isPart(of seed: UInt64) -> Bool { seed % 4 == 0 }

    static func switchOn(in configuration: inout ClusterConfig) {
        var hook = HookConfig(name: "watch", endpoint: WebhookEndpoint(url: "http://app"))
        hook.timeoutMilliseconds = 2_000
        // Longer than any jump of the clocks.
        hook.holdSeconds = 1 << 32
        configuration.features.hooks = [hook]
    }

    private var isHealed = false
    /// In some runs it takes nothing until the faults end, which is longer than retention would wait.
    private let isDown: Bool
    private let changes: ChangeWatch
    private let history: HistoryWatch
    private var generator: SeededGenerator
    /// The ids of the events that it has taken, by seq.
    private var taken: [ConversationID: [UInt64: String]] = [:]
    private var highest: [ConversationID: UInt64] = [:]
    /// What was erased when a node last posted events of a conversation. It read its next batch after that.
    private var gone: [NodeID: [ConversationID: ChangeWatch.Gone]] = [:]

    init(_ workload: Workload, seed: UInt64) {
        changes = workload.changes
        history = workload.history
        generator = SeededGenerator(seed: seed)
        isDown = seed % 3 == 0
        workload.cluster.features.webhooks.answer = { [weak self] in self?.answer($0) }
    }

    func heal() { isHealed = true }

    private func answer(_ call: SimulationWebhooks.Call) -> WebhookResponse? {
        let roll = isHealed ? 9 : isDown ? 0 : Int.random(in: 0...9, using: &generator)
        let fails = roll < 2
        let before = gone[call.node] ?? [:]
        for event in call.events {
            guard let conversation = event.text("conversation_id").flatMap({ ConversationID($0) }),
                let seq = event.number("seq")
            else { continue }
            if let content = JSONBody.raw("content", in: event.data),
                let erased = before[conversation]?[event.number("target") ?? seq],
                erased.contains(StableHash.of(content.readableBytesView))
            {
                history.broke(.erased, "\(conversation): a webhook gets \(seq) as it was before it was changed")
            }
            gone[call.node, default: [:]][conversation] = changes.gone(from: conversation)
            if !fails { take(event.id, seq, in: conversation) }
        }
        // Now and then it takes the events and its answer is lost.
        return roll == 2 ? nil : WebhookResponse(status: fails ? 500 : 200)
    }

    private func take(_ id: String, _ seq: UInt64, in conversation: ConversationID) {
        if let first = taken[conversation, default: [:]].updateValue(id, forKey: seq) {
            if first != id { history.broke(.webhooks, "\(conversation): \(seq) comes again with another id") }
        } else if let later = highest.updateValue(seq, forKey: conversation), later > seq {
            history.broke(.webhooks, "\(conversation): \(seq) first comes after \(later)")
        }
    }

    /// Accepted messages that it has not taken.
    func missing(of devices: [SimulationDevice]) -> [Breach] {
        devices.flatMap(\.accepted.values).filter { taken[$0.conversation]?[$0.seq] == nil }
            .sorted { ($0.conversation, $0.seq) < ($1.conversation, $1.seq) }.prefix(3)
            .map { Breach(.webhooks, "\($0.conversation): \($0.seq) never reaches the webhook") }
    }
}

extension Promise {
    /// A webhook gets every accepted message, in order, and under the same id if it comes again.
    static let webhooks = Self(rawValue: "webhooks")
}
