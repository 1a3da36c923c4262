internal import Foundation

/// What the kernel says of a process.
struct ProcessStats: Sendable, Equatable {
    var pid: Int32
    /// User and system time of all its threads, in seconds.
    var cpuSeconds: Double
    /// Anonymous memory in bytes. Excludes the mapped executable.
    var memoryBytes: UInt64
    /// When it was started, in the kernel's ticks: with the pid it tells processes apart.
    var startTicks: UInt64 = 0
    /// Bytes written to disk. 0 if the process belongs to another user.
    var writtenBytes: UInt64 = 0

    /// Nil if the process does not exist or is a zombie.
    static func read(_ pid: Int32) -> ProcessStats? {
        guard let stat = try? String(contentsOfFile: "/proc/\(pid)/stat", encoding: .utf8),
            let end = stat.lastIndex(of: ")")
        else { return nil }
        // The name in brackets may hold anything; state, utime, stime and start are the 1st, 12th, 13th and
        // 20th field behind it.
        let fields = stat[stat.index(after: end)...].split(separator: " ")
        guard fields.count > 19, fields[0] != "Z", let start = UInt64(fields[19]), let user = Double(fields[11]),
            let system = Double(fields[12])
        else { return nil }
        let status = (try? String(contentsOfFile: "/proc/\(pid)/status", encoding: .utf8)) ?? ""
        let memory = number("RssAnon:", in: status)
        let io = (try? String(contentsOfFile: "/proc/\(pid)/io", encoding: .utf8)) ?? ""
        return ProcessStats(
            pid: pid, cpuSeconds: exactCPUSeconds(pid) ?? (user + system) / Double(sysconf(Int32(_SC_CLK_TCK))),
            memoryBytes: memory * 1_024, startTicks: start, writtenBytes: number("write_bytes:", in: io))
    }

    /// `/proc` counts in steps of 10 ms, which is too coarse for a light load.
    private static func exactCPUSeconds(_ pid: Int32) -> Double? {
        var clock: clockid_t = 0
        guard clock_getcpuclockid(pid, &clock) == 0 else { return nil }
        return withUnsafeTemporaryAllocation(of: timespec.self, capacity: 1) { time in
            guard let time = time.baseAddress, clock_gettime(clock, time) == 0 else { return nil }
            return Duration(time.pointee) / .seconds(1)
        }
    }

    /// The number after `name` at the start of a line, or 0.
    static func number(_ name: String, in text: String) -> UInt64 {
        text.split(separator: "\n").first { $0.hasPrefix(name) }?
            .split(whereSeparator: \.isWhitespace).dropFirst().first.flatMap { UInt64($0) } ?? 0
    }

    /// The process of this machine that listens on a port: by its socket's inode among all open files.
    static func listener(port: Int) -> Int32? {
        let inodes = ["/proc/net/tcp", "/proc/net/tcp6"].flatMap { path in
            listeningInodes((try? String(contentsOfFile: path, encoding: .utf8)) ?? "", port: port)
        }
        guard !inodes.isEmpty else { return nil }
        let wanted = Set(inodes.map { "socket:[\($0)]" })
        let manager = FileManager.default
        let processes = ((try? manager.contentsOfDirectory(atPath: "/proc")) ?? []).compactMap { Int32($0) }
        return processes.first { pid in
            ((try? manager.contentsOfDirectory(atPath: "/proc/\(pid)/fd")) ?? []).contains { file in
                wanted.contains((try? manager.destinationOfSymbolicLink(atPath: "/proc/\(pid)/fd/\(file)")) ?? "")
            }
        }
    }

    /// Inodes of listening sockets in the form of /proc/net/tcp.
    static func listeningInodes(_ table: String, port: Int) -> [String] {
        table.split(separator: "\n").dropFirst().compactMap { line in
            let fields = line.split(separator: " ")
            guard fields.count > 9, fields[3] == "0A", let local = fields[1].split(separator: ":").last,
                Int(local, radix: 16) == port
            else { return nil }
            return String(fields[9])
        }
    }
}
