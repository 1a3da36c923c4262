internal import Dispatch
internal import Foundation
internal import RoostCLI
internal import RoostSimulation
internal import Synchronization

/// Runs seeds in the process it is called in, one line of JSON for each.
enum SimulationWorker {
    static func run(seeds: [UInt64], options: SimulationRun.Options) throws {
        let parent = getppid()
        for seed in seeds {
            // The parent is gone.
            if getppid() != parent { return }
            // Lets the parent know which seed it was if this process crashes.
            Console.out("begin \(seed)")
            Console.out(try SimulationReport(running: seed, options).line)
        }
    }
}

/// Spreads seeds over child processes, a few at a time and in order. A crash fails its seed, and a new child continues
/// with the next.
final class SimulationPool {
    private let jobs: Int
    private let arguments: [String]
    private let events = EventQueue()
    private let queue = DispatchQueue(label: "roost.simulate")
    private var waiting: ArraySlice<UInt64> = []
    private var children: [Int: Child] = [:]
    private var nextChild = 0
    /// Seeds that a child gets at a time: enough that its start costs little.
    private static let share = 8

    private struct Child {
        var process: ChildProcess
        var seeds: [UInt64]
        var current: UInt64?
        var text = Data()
    }

    init(jobs: Int, arguments: [String]) {
        self.jobs = jobs
        self.arguments = arguments
    }

    /// `bound`: once there is one, seeds above it are not wanted any more.
    func run(
        _ seeds: [UInt64], until bound: () -> UInt64? = { nil }, _ body: (SimulationReport) -> Void
    ) throws {
        waiting = seeds[...]
        for _ in 0..<jobs { try startNext(of: seeds.count) }
        while !children.isEmpty {
            switch events.next() {
            case (let child, .output(let data)): take(data, of: child, body)
            case (let child, .exit(let exit)): try ended(child, exit, of: seeds.count, bound(), body)
            case (_, .errors): break
            }
            if let bound = bound() {
                waiting = waiting.filter { $0 < bound }[...]
                for child in children.values where child.seeds.allSatisfy({ $0 > bound }) {
                    child.process.kill(SIGKILL)
                }
            }
        }
    }

    /// The process has ended and its output is read. Its remaining seeds go to another process.
    private func ended(
        _ number: Int, _ exit: ChildProcess.Exit, of total: Int, _ bound: UInt64?,
        _ body: (SimulationReport) -> Void
    ) throws {
        guard let child = children.removeValue(forKey: number) else { return }
        var rest = child.seeds.filter { $0 < bound ?? .max }
        if exit != .code(0), let seed = child.current ?? rest.first, seed < bound ?? .max {
            body(SimulationReport(crashed: seed, exit.description))
            rest.removeAll { $0 == seed }
        }
        waiting = (rest + waiting)[...]
        try startNext(of: total)
    }

    private func startNext(of total: Int) throws {
        guard !waiting.isEmpty else { return }
        let share = max(1, min(Self.share, total / (jobs * 8)))
        let part = Array(waiting.prefix(share))
        waiting = waiting.dropFirst(share)
        let number = nextChild
        nextChild += 1
        let list = part.map(String.init).joined(separator: ",")
        let process = try ChildProcess(
            try Self.executable(), ["simulate", "--worker", list] + arguments, on: queue
        ) { [events] in events.add((number, $0)) }
        children[number] = Child(process: process, seeds: part)
    }

    private func take(_ data: Data, of number: Int, _ body: (SimulationReport) -> Void) {
        guard var child = children.removeValue(forKey: number) else { return }
        child.text.append(data)
        while let end = child.text.firstIndex(of: UInt8(ascii: "\n")) {
            let line = Data(child.text[child.text.startIndex..<end])
            child.text = Data(child.text[child.text.index(after: end)...])
            let text = String(decoding: line, as: UTF8.self)
            if text.hasPrefix("begin ") {
                child.current = UInt64(text.dropFirst(6))
            } else if let outcome = try? JSONDecoder().decode(SimulationReport.self, from: line) {
                child.current = nil
                child.seeds.removeAll { $0 == outcome.seed }
                body(outcome)
            }
        }
        children[number] = child
    }

    private static func executable() throws -> String {
        guard let path = Bundle.main.executablePath else { throw Failure("the path of this program is not known") }
        return path
    }
}

/// What children report, from whatever thread, in order.
private final class EventQueue: Sendable {
    typealias Event = (child: Int, event: ChildProcess.Event)
    private let events = Mutex<[Event]>([])
    private let ready = DispatchSemaphore(value: 0)

    func add(_ event: Event) {
        events.withLock { $0.append(event) }
        ready.signal()
    }

    func next() -> Event {
        ready.wait()
        return events.withLock { $0.removeFirst() }
    }
}
