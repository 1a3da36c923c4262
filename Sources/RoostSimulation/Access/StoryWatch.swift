import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// A checker that plays a story, in which each call waits for the outcome of the one before.
protocol StoryWatch: FeatureWatch, Sendable {
    var cluster: SimulationCluster { get }
    var generator: SeededGenerator { get set }
    /// Calls that have no definite answer yet.
    var pending: Int { get set }
}

/// Unchecked: like its watch, it is touched by the simulation's one thread only.
private final class StoryCall<Watch, Answer>: @unchecked Sendable {
    /// Makes an attempt, which returns nil if its outcome is unknown.
    let make: () -> @Sendable (Node) async -> Answer?
    /// Nil once it has been called.
    var next: ((Watch, Answer) -> Void)?

    init(make: @escaping () -> @Sendable (Node) async -> Answer?, next: @escaping (Watch, Answer) -> Void) {
        self.make = make
        self.next = next
    }
}

extension StoryWatch {
    func apply(_ commands: ArraySlice<Command>, then next: @escaping (Self) -> Void) {
        guard let command = commands.first else { return next(self) }
        insist(command) { watch, _, _ in watch.apply(commands.dropFirst(), then: next) }
    }

    /// Proposes at one node after the other until the outcome is known.
    func insist(
        _ command: @autoclosure @escaping () -> Command, then next: @escaping (Self, Command, CommandResult) -> Void
    ) {
        func make() -> @Sendable (Node) async -> (Command, CommandResult)? {
            let command = command()
            return { node in
                let result = await node.propose(command)
                return result == .rejected(.unavailable) ? nil : (command, result)
            }
        }
        pending += 1
        attempt(StoryCall(make: make) { next($0, $1.0, $1.1) })
    }

    /// Asks one node after the other until the answer is not nil.
    func ask<Answer: Sendable>(
        _ body: @escaping @Sendable (Node) async -> Answer?, then next: @escaping (Self, Answer) -> Void
    ) {
        pending += 1
        attempt(StoryCall(make: { body }, next: next))
    }

    private func attempt<Answer: Sendable>(_ call: StoryCall<Self, Answer>) {
        guard call.next != nil else { return }
        cluster.executor.schedule(after: 2_000_000_000) { [weak self] in self?.attempt(call) }
        let running = cluster.nodeIDs.filter { cluster.running[$0] != nil }
        guard let node = running.randomElement(using: &generator) else { return }
        cluster.ask(node, call.make()) { [weak self] answer in
            guard let self, let answer, let next = call.next.take() else { return }
            pending -= 1
            next(self, answer)
        }
    }
}
