internal import RoostChat
import RoostCore
import RoostStorageAPI

/// One run of a node, from its start to its stop: who it is, how far it has got, and whether it can go on.
final class NodeLife {
    let context: NodeContext
    let handle = ActorHandle<Node>()
    var node: Node? { handle.target }
    var phase: NodeView.Phase = .founding
    var generator: SeededGenerator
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

    /// Something was collected for `Node.endTurn`.
    func needTurn() {
        guard !isTurnScheduled, let node else { return }
        isTurnScheduled = true
        context.clock.soon { node.onCore { $0.endTurn() } }
    }

    /// Whatever is collected from here on needs another turn.
    func closeTurn() { isTurnScheduled = false }

    /// Changes the facts at once, and calls `synced` when they are on disk.
    func saveFacts(_ change: (inout NodeFacts) -> Void = { _ in }, synced: @escaping @Sendable () -> Void = {}) {
        change(&facts)
        context.storage.saveFacts(facts) { [handle] result in
            handle.onCore { node in
                switch result {
                case .success: synced()
                case .failure(.full):
                    // Retry. The caller must not proceed until the facts are on disk.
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

    /// Exits. The next start sets the database aside.
    func condemn(_ reason: String) {
        context.storage.store.condemn(reason)
        fail(
            "the database is damaged: \(reason); the next start sets it aside and fills a new one from the other "
                + "replicas")
    }

    func stop() { isStopped = true }
}
