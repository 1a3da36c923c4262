internal import Dispatch
internal import Foundation
internal import RoostModel
internal import RoostNode
internal import RoostSystem
internal import Subprocess

/// The shell around `Supervisor`: processes, signals and timers. Everything of it runs on one queue.
final class UpRunner: @unchecked Sendable {
    private let config: ClusterConfig
    /// What every node is started with, after its id.
    private let options: [String]
    /// The command line that prints the dashboard's link.
    private let dashboardCommand: String
    private let queue = DispatchQueue(label: "roost.up")
    private var supervisor: Supervisor
    /// The nodes to start. The stream ends when the supervisor has finished.
    private let starts: (stream: AsyncStream<Int>, continuation: AsyncStream<Int>.Continuation)
    private var processes: [Int: Execution<CustomWriteInput, SequenceOutput, SequenceOutput>] = [:]
    private var readyLines: [ReadyLine?]
    private var signals: SignalWatch?
    private var exitCode: Int32 = 0
    private let width: Int
    private var stopRequestedAt: UInt64?

    /// `timeout` signals a process and then its group. Signals that come this close together are one request.
    private static let repeatMilliseconds: UInt64 = 100
    /// Beyond the nodes' own deadline for draining.
    private static let graceMilliseconds: UInt64 = 5_000

    init(config: ClusterConfig, options: [String], dashboardCommand: String) {
        self.dashboardCommand = dashboardCommand
        self.config = config
        self.options = options
        supervisor = Supervisor(
            nodes: config.nodes.count,
            drainMilliseconds: UInt64(config.timing.drainMilliseconds) + Self.graceMilliseconds)
        starts = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(config.nodes.count))
        readyLines = Array(repeating: nil, count: config.nodes.count)
        width = config.nodes.map(\.id.name.count).max() ?? 0
    }

    /// Until all nodes have ended; the exit code.
    func run() async -> Int32 {
        queue.sync {
            signals = SignalWatch(on: queue) { [weak self] in self?.stop() }
            feed(.start)
        }
        await withDiscardingTaskGroup { group in
            for await node in starts.stream { group.addTask { await self.run(node) } }
        }
        return queue.sync { exitCode }
    }

    private func stop() {
        if let stopRequestedAt {
            if now - stopRequestedAt >= Self.repeatMilliseconds { feed(.stopRequested) }
            return
        }
        Console.error("stopping: all nodes are draining; press Ctrl-C again to kill them")
        stopRequestedAt = now
        feed(.stopRequested)
    }

    private var now: UInt64 { DispatchTime.now().uptimeNanoseconds / 1_000_000 }

    private func feed(_ event: Supervisor.Event) {
        for action in supervisor.receive(event, now: now) { perform(action) }
        guard let deadline = supervisor.deadline else { return }
        // One too many does no harm: the machine looks at the time.
        let delay = deadline > now ? deadline - now : 0
        queue.asyncAfter(deadline: .now() + .milliseconds(Int(delay))) { [weak self] in
            guard let self, let due = self.supervisor.deadline, due <= self.now else { return }
            self.feed(.wake)
        }
    }

    /// 0.5, 1, 2 …
    private static func seconds(_ milliseconds: UInt64) -> String {
        milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000)" : "\(Double(milliseconds) / 1_000)"
    }

    private func name(_ node: Int) -> String { config.nodes[node].id.name }

    private func perform(_ action: Supervisor.Action) {
        switch action {
        case .spawn(let node): starts.continuation.yield(node)
        case .terminate(let node): send(.terminate, to: node)
        case .kill(let node):
            Console.error("killing \(name(node)) before it has drained")
            send(.kill, to: node)
        case .announceReady(let node):
            guard let line = readyLines[node] else { return }
            Console.out("\(name(node)) ready: clients \(line.client), admin \(line.admin)")
        case .announceAllReady:
            Console.out("cluster \(config.cluster) ready: \(config.nodes.count) nodes")
            guard let first = readyLines.first ?? nil else { return }
            Console.out("open \(config.nodes[0].clientURL ?? first.client) to chat")
            announceDashboard()
            Console.warnIfBuildIsSlow()
        case .announceRestart(let node, let exit, let delay):
            Console.error("\(name(node)) \(exit); starting it again in \(Self.seconds(delay)) s")
        case .announceGivingUp(let node, let exit):
            Console.error("\(name(node)) \(exit); restarting cannot help, stopping all nodes")
        case .announceLeft(let node): Console.error("\(name(node)) has left the cluster: remove it from the file")
        case .announceDown(let node, let exit):
            Console.error("\(name(node)) \(exit); restarting cannot help, the others continue without it")
        case .finish(let code):
            if stopRequestedAt != nil { Console.error("all nodes have stopped") }
            exitCode = code
            starts.continuation.finish()
        }
    }

    /// Prints the link with the token only on a terminal, because any other output may end up in a log.
    private func announceDashboard() {
        guard let endpoint = config.dashboardEndpoints.first else { return }
        if isatty(STDOUT_FILENO) == 1 { return Console.out("open \(endpoint.dashboardLink) for the dashboard") }
        Console.out("open \(endpoint.url) to watch the cluster")
        Console.out("for the whole dashboard, open the link that this prints: \(dashboardCommand)")
    }

    /// Repeats the signal each second until the node has exited, because a node that is just starting may miss it.
    private func send(_ signal: Signal, to node: Int) {
        guard supervisor.phase(of: node).isRunning else { return }
        try? processes[node]?.send(signal: signal)
        queue.asyncAfter(deadline: .now() + .seconds(1)) { [weak self] in self?.send(signal, to: node) }
    }

    /// Runs the node until it exits. Its standard input is a pipe that closes when this process ends for any reason,
    /// and the node then stops too.
    private func run(_ node: Int) async {
        let exit: ProcessExit
        do {
            let result = try await Subprocess.run(
                .init(program: "/proc/self/exe", ["node", "--id", name(node)] + options), input: .inputWriter,
                output: .sequence, error: .sequence
            ) { process in
                queue.sync { processes[node] = process }
                defer { queue.sync { processes[node] = nil } }
                async let errors: Void = read(process.standardError) { self.note($0, from: node) }
                try await read(process.standardOutput) { self.handleOutput($0, from: node) }
                try await errors
            }
            exit = ProcessExit(result.terminationStatus)
        } catch {
            Console.error("\(name(node)) can't be run: \(error)")
            exit = .code(1)
        }
        queue.sync { feed(.exited(node, exit)) }
    }

    /// Passes each line to `handle` on the queue. The library's own splitting would kill a node for a long line.
    private func read(_ output: SubprocessOutputSequence, _ handle: (String) -> Void) async throws {
        var splitter = LineSplitter()
        for try await buffer in output {
            queue.sync { splitter.feed(Data(buffer: buffer)).forEach(handle) }
        }
        queue.sync { splitter.finish().forEach(handle) }
    }

    private func handleOutput(_ line: String, from node: Int) {
        if let ready = ReadyLine(line), ready.node == name(node) {
            readyLines[node] = ready
            feed(.ready(node))
        } else if line == "left \(name(node))" {
            feed(.left(node))
        } else {
            note(line, from: node)
        }
    }

    private func note(_ line: String, from node: Int) {
        let padding = String(repeating: " ", count: width - name(node).count)
        Console.note("\(name(node))\(padding) | \(line)")
    }
}
