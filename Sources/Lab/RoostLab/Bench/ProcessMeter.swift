/// What the processes of one server used while it was measured: the one that ran at first, and those started after it.
struct ProcessMeter: Equatable {
    private(set) var restarts = 0
    /// Of the process seen last.
    private(set) var latest: ProcessStats?
    /// In bytes, at the first observation.
    private(set) var memoryBefore: UInt64?
    private var first: ProcessStats?
    /// User and system time of processes that are gone, as far as they were seen.
    private var former = 0.0
    private var formerWritten: UInt64 = 0

    /// In seconds, since the first observation or the last `begin`.
    var cpuSeconds: Double {
        guard let first, let latest else { return 0 }
        return max(0, former + latest.cpuSeconds - first.cpuSeconds)
    }

    /// Sent to disks since then.
    var writtenBytes: UInt64 {
        guard let first, let latest else { return 0 }
        let written = formerWritten + latest.writtenBytes
        return written > first.writtenBytes ? written - first.writtenBytes : 0
    }

    /// - Parameter stats: nil while there is no process.
    mutating func observe(_ stats: ProcessStats?) {
        guard let stats else { return }
        if let latest, latest.pid != stats.pid || latest.startTicks != stats.startTicks {
            former += latest.cpuSeconds
            formerWritten += latest.writtenBytes
            restarts += 1
        }
        if first == nil { first = stats }
        if memoryBefore == nil { memoryBefore = stats.memoryBytes }
        latest = stats
    }

    /// Time and restarts count from now on.
    mutating func begin() {
        first = latest
        former = 0
        formerWritten = 0
        restarts = 0
    }
}

/// The processes of all servers, followed through restarts by the ports they listen on.
struct ProcessMeters {
    struct Server: Equatable {
        var name: String
        var pid: Int32
        /// Nil if only the process was named.
        var port: Int?
    }

    private(set) var servers: [(server: Server, meter: ProcessMeter)]

    init(_ servers: [Server]) { self.servers = servers.map { ($0, ProcessMeter()) } }

    /// Time and restarts count from now on.
    mutating func begin() {
        observe()
        for index in servers.indices { servers[index].meter.begin() }
    }

    mutating func observe() {
        for index in servers.indices {
            let pid = servers[index].server.pid
            var stats = ProcessStats.read(pid)
            let known = servers[index].meter.latest
            let isGone = stats == nil || known.map { $0.startTicks != stats?.startTicks } ?? false
            if isGone, let port = servers[index].server.port {
                stats = ProcessStats.listener(port: port).flatMap(ProcessStats.read)
                if let stats { servers[index].server.pid = stats.pid }
            } else if isGone {
                stats = nil
            }
            servers[index].meter.observe(stats)
        }
    }
}
