internal import Foundation
internal import RoostCLI

/// A run from the first connection to the report. Every wait is bounded.
struct BenchRun {
    let load: BenchLoad
    let warmup: Double
    /// The measurement's length in seconds. With a fixed number of messages it is only a limit.
    let duration: Double
    /// For how many seconds after the last delivery the servers' CPU time still counts.
    var settle: Double = 0
    let drainTimeout: Double
    /// The timeout for opening all connections.
    let connectTimeout: Double
    /// Of servers on this machine.
    let processes: [ProcessMeters.Server]

    private var settings: BenchSettings { load.settings }

    func run() async throws -> BenchReport { try await ensuring(load.shutDown) { try await phases() } }

    private func phases() async throws -> BenchReport {
        var meters = ProcessMeters(processes)
        meters.observe()
        try await load.open(settings.plan.endpoints, within: connectTimeout, show: Console.progress)

        // What the set-up has put off must not count.
        await sleep(until: BenchLoop.now + UInt64(settle * 1e9))
        let start = BenchLoop.now
        let from = start + UInt64(warmup * 1e9)
        let until = from + UInt64(duration * 1e9)
        try await load.measure(from: from, until: until)
        try await load.startSending(now: start)
        await sleep(until: from)
        meters.begin()
        let before = ProcessStats.read(getpid())?.cpuSeconds ?? 0
        let end = try await sendingEnds(until, &meters)
        meters.observe()
        let own = (ProcessStats.read(getpid())?.cpuSeconds ?? before) - before
        try await load.stopSending()
        try await load.measure(from: from, until: end)
        let drained = try await load.drain(within: drainTimeout, show: Console.progress)
        if settle > 0 {
            await sleep(until: BenchLoop.now + UInt64(settle * 1e9))
            meters.observe()
        }
        return try await report(seconds: Double(end - from) / 1e9, meters: meters, ownCPU: own, drained: drained)
    }

    /// Until the time is up, or all messages are delivered; returns when that was.
    private func sendingEnds(_ until: UInt64, _ meters: inout ProcessMeters) async throws -> UInt64 {
        var last = try await load.progress()
        var shown = BenchLoop.now
        var looked = shown
        while BenchLoop.now < until {
            await sleep(until: min(until, BenchLoop.now + 100_000_000))
            let now = try await load.progress()
            let time = BenchLoop.now
            // What a process used between the last look and its end is not known.
            if time - looked >= 500_000_000 {
                meters.observe()
                looked = time
            }
            if let limit = settings.messagesPerSender {
                let total = limit * UInt64(settings.plan.senderCount)
                if now.accepted + now.refused >= total, now.delivered >= now.expected { return time }
            }
            guard time - shown >= 1_000_000_000 else { continue }
            let seconds = Double(time - shown) / 1e9
            let accepted = Double(now.accepted - last.accepted) / seconds
            let delivered = Double(now.delivered - last.delivered) / seconds
            Console.progress("\(Int(accepted)) accepted/s, \(Int(delivered)) delivered/s, \(now.openSends) in flight")
            last = now
            shown = time
        }
        return until
    }

    private func report(
        seconds: Double, meters: ProcessMeters, ownCPU: Double, drained: Bool
    ) async throws -> BenchReport {
        let outcome = try await load.outcome()
        let tally = outcome.tally(settings.plan)
        let delivered = outcome.measuredDelivered
        func perMessage(_ cpu: Double) -> Double {
            delivered > 0 ? BenchReport.rounded(cpu * 1e6 / Double(delivered)) : 0
        }
        let servers = meters.servers.compactMap { server, meter -> BenchReport.Server? in
            guard let latest = meter.latest else { return nil }
            return BenchReport.Server(
                server: server.name, pid: latest.pid, restarts: meter.restarts,
                cpuSeconds: BenchReport.rounded(meter.cpuSeconds),
                cpuMicrosecondsPerMessage: perMessage(meter.cpuSeconds),
                memoryBytesBefore: meter.memoryBefore ?? 0, memoryBytesAfter: latest.memoryBytes)
        }
        let sum = try await load.progress()
        return BenchReport(
            connections: sum.endpoints, seconds: seconds, sent: tally.sent, accepted: tally.accepted,
            delivered: tally.delivered, acceptedPerSecond: Double(outcome.measuredAccepted) / seconds,
            deliveredPerSecond: Double(delivered) / seconds, delivery: .init(outcome.delivery),
            accept: .init(outcome.accept),
            lost: tally.lost, duplicates: tally.duplicates, outOfOrder: tally.outOfOrder + sum.unordered,
            refused: sum.refused,
            retries: sum.retries, redelivered: sum.redelivered, reconnects: sum.reconnects, unanswered: sum.openSends,
            drained: drained, servers: servers,
            cpuMicrosecondsPerMessage: perMessage(servers.map(\.cpuSeconds).reduce(0, +)),
            ownCPUMicrosecondsPerMessage: perMessage(ownCPU),
            cost: BenchReport.Cost(
                accepted: outcome.measuredAccepted, cpuSeconds: servers.map(\.cpuSeconds).reduce(0, +),
                writtenBytes: meters.servers.map(\.meter.writtenBytes).reduce(0, +), frames: outcome.measuredFrames))
    }

    private func sleep(until time: UInt64) async {
        let now = BenchLoop.now
        if time > now { try? await Task.sleep(for: .nanoseconds(Int64(time - now))) }
    }
}
