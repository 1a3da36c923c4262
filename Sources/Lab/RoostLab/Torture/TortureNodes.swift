internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import RoostCLI
internal import RoostClient
internal import Synchronization

/// The cluster under torture: applies each round's faults and checks its health.
final class TortureNodes: Sendable {
    let local: LocalCluster
    private let disks: FullDisks?
    private let links = ProxiedLinks()
    private let hungDisks = Mutex<[Int: HungDisk]>([:])
    /// Half a second less than a silent link takes to time out, counted from the step `expectAnswers`. The promise is 2 s
    /// from the fault, but all nodes and clients share this machine.
    private static let answerSeconds: Double = 3.5

    private init(local: LocalCluster, disks: FullDisks?) {
        self.local = local
        self.disks = disks
    }

    /// - Parameter settings: further keys of `cluster.json`, each with a comma before it.
    static func start(
        directory: String, nodes: Int, faults: [TortureFault] = [], settings: String = LocalCluster.cheapPasswords,
        program: String = LabCommand.roost,
        prepare: (LocalCluster) async throws -> Void = { _ in }
    ) async throws -> TortureNodes {
        let local = try LocalCluster(
            name: "torture", directory: directory, program: program, nodes: nodes, settings: settings)
        let disks = faults.contains(.full) ? try FullDisks(of: local) : nil
        let made = TortureNodes(local: local, disks: disks)
        do {
            try await prepare(local)
            if faults.contains(.cut) || faults.contains(.silence) {
                try await made.links.insert(into: local, on: MultiThreadedEventLoopGroup.singleton.next())
            }
            try await local.startAll()
            return made
        } catch {
            made.end()
            throw error
        }
    }

    func end() {
        for disk in hungDisks.withLock({ Array($0.values) }) { disk.end() }
        local.killAll()
        links.stop()
        disks?.unmount()
    }

    func remove() {
        end()
        local.remove()
    }

    /// Applies the round's steps to nodes and clients, in order.
    func perform(_ round: TortureRound, _ load: BenchLoad) async throws {
        let begin = BenchLoop.now
        for step in round.steps {
            let due = begin + step.at * 1_000_000
            let now = BenchLoop.now
            if due > now { try await Task.sleep(for: .nanoseconds(Int64(due - now))) }
            try await perform(step.act, load)
            try local.checkAlive()
        }
    }

    private func perform(_ act: TortureRound.Act, _ load: BenchLoad) async throws {
        switch act {
        case .kill(let victims): kill(victims)
        case .start(let node): if local.child(node)?.status != nil { try local.start(node) }
        case .restart(let node, let program): try await restart(node, as: program)
        case .stop(let node): local.child(node)?.kill(SIGSTOP)
        case .resume(let node): local.child(node)?.kill(SIGCONT)
        case .cut(let pair, let mode): links.set(mode, between: pair)
        case .mend(let pair): links.set(.open, between: pair)
        case .wipe(let node):
            kill([node])
            try? FileManager.default.removeItem(atPath: "\(local.directory)/data/\(local.nodes[node].id)")
        case .fill(let node): try disks?.fill(node)
        case .empty(let node): disks?.empty(node)
        case .hang(let node): try await hang(node)
        case .unhang(let node): hungDisks.withLock { $0.removeValue(forKey: node) }?.end()
        case .expectAnswers:
            try await load.stopSending()
            guard try await load.answered(within: Self.answerSeconds) < Self.answerSeconds else {
                throw ClusterFailure("sends are not answered while the fault lasts")
            }
            try await load.startSending(now: BenchLoop.now)
        case .drop(let client): try await load.drop(client)
        }
    }

    private func hang(_ node: Int) async throws {
        guard let child = local.child(node) else { return }
        let disk = try await HungDisk(of: child.pid)
        hungDisks.withLock { $0[node] = disk }
    }

    /// As an operator upgrades a node: SIGTERM, start the other program, wait until it is ready.
    private func restart(_ node: Int, as program: String) async throws {
        guard let child = local.child(node) else { return }
        child.kill(SIGTERM)
        let deadline = ContinuousClock.now + .seconds(60)
        while child.status == nil, .now < deadline { try await Task.sleep(for: .milliseconds(20)) }
        guard child.status == .code(0) else {
            throw ClusterFailure("after SIGTERM, \(local.nodes[node].id) \(child.status?.description ?? "still runs")")
        }
        local.install(program, on: node)
        try local.start(node)
        try await local.waitUntilReady(within: 90)
        // Let the two programs share the load for a while.
        try await Task.sleep(for: .seconds(1))
    }

    private func kill(_ victims: [Int]) {
        ChildProcess.killAndWait(victims.compactMap { local.child($0) })
    }
}
