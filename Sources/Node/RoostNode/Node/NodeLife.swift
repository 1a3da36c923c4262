internal import RoostChat
import RoostCore
import RoostStorageAPI

/// The state of one run of a node, from its start to its stop: its identity, its phase, and whether it has failed.
final class NodeLife {
    let context: NodeContext
    let handle = ActorHandle<Node>()
    var node: Node? { handle.target }
    var phase: NodeView.Phase = .founding
    var generator: SeededGenerator
    /// The node's own persistent state outside any partition, such as its identity and the cluster that it belongs to.
    private(set) var facts: NodeFacts
    private(set) var hasFailed = false
    private(set) var isStopped = false
    private var isTurnScheduled = false
    private let onFailure: @Sendable (String) -> Void

    init(context: NodeContext, facts: NodeFacts, seed: UInt64, onFailure: @escaping @Sendable (String) -> Void) {
        self.context = context
        self.facts = facts
        self.onFailure = onFailure
        generator = SeededGenerator(seed: seed)
    }

    /// Schedules `Node.endTurn` behind the work that is already queued on the event loop. That method sends and writes,
    /// in batches, whatever the node has collected until then.
    func needTurn() {
        guard !isTurnScheduled, let node else { return }
        isTurnScheduled = true
        context.clock.soon { node.onCore { $0.endTurn() } }
    }

    /// Notes that the scheduled `Node.endTurn` has taken its work, so whatever is collected from now on needs another
    /// one.
    func closeTurn() { isTurnScheduled = false }

    /// Whether the cluster was restored and has not taken over from the old one.
    var isRehearsal: Bool { facts.isRehearsal }

    /// Changes `facts` in memory at once, and calls `synced` when they are on disk.
    func saveFacts(_ change: (inout NodeFacts) -> Void = { _ in }, synced: @escaping @Sendable () -> Void = {}) {
        change(&facts)
        context.storage.saveFacts(facts) { [handle] result in
            handle.onCore { node in
                switch result {
                case .success: synced()
                case .failure(.full):
                    // The disk is full, so try again later. The caller must not proceed until the facts are on disk.
                    node.schedule(afterMilliseconds: 1_000) { $0.life.saveFacts(synced: synced) }
                case .failure(let error): node.storageFailed(error, doing: "writing the node's identity")
                }
            }
        }
    }

    /// Ends the process, because the disk or the log can no longer be trusted.
    func fail(_ line: String) {
        // Storage errors during shutdown are expected.
        guard !hasFailed, !isStopped else { return }
        hasFailed = true
        onFailure(line)
    }

    /// Marks the database as damaged, and ends the process. The next start moves that database aside and begins with an
    /// empty one.
    func condemn(_ reason: String) {
        context.storage.store.condemn(reason)
        fail(
            "the database is damaged: \(reason); the next start sets it aside and fills a new one from the other "
                + "replicas")
    }

    func stop() { isStopped = true }
}
