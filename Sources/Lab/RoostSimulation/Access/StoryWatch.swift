import RoostChat
import RoostCore
import RoostModel
import RoostNode

/// A checker in the simulator that plays a scripted sequence of commands and reads. Each step waits for the outcome of
/// the step before it.
protocol StoryWatch: FeatureWatch, Sendable {
    var cluster: SimulationCluster { get }
    var generator: SeededGenerator { get set }
    /// The number of commands and reads whose outcome is not known yet.
    var pending: Int { get set }
}

/// One command or read, which is retried until its outcome is known. The class is `@unchecked Sendable` because only
/// the simulation's single thread uses it.
private final class StoryCall<Watch, Answer>: @unchecked Sendable {
    /// Creates the closure for one attempt. That closure returns nil if the attempt's outcome is unknown.
    let make: () -> @Sendable (Node) async -> Answer?
    /// The next step, which receives the result. It is set to nil when it runs, so that it runs only once.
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

    /// Proposes a command at a random running node every two seconds, until its outcome is known.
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

    /// Runs `body` at a random running node every two seconds, until its result is not nil.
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
        cluster.ask(node, call.make()) { [weak self] result in
            guard let self, let result, let next = call.next.take() else { return }
            pending -= 1
            next(self, result)
        }
    }
}
