internal import Foundation
internal import RoostCLI
internal import RoostSimulation

/// `roost simulate --scenario memory`: what a device costs in the presence table of a node, and a read of it.
enum PresenceMemory {
    static func run(devices: Int) {
        var rows: [[String]] = []
        for idBytes in [12, 36] {
            let before = memoryBytes
            let start = BenchLoop.now
            let fill = PresenceFill(nodes: 9, devices: devices, idBytes: idBytes)
            let filled = BenchLoop.seconds(since: start)
            let bytes = memoryBytes - before
            let reads = 1_000_000
            let reading = BenchLoop.now
            let found = fill.read(reads)
            let read = BenchLoop.seconds(since: reading)
            rows.append([
                "\(idBytes) bytes", String(devices), String(format: "%.1f", bytes / Double(devices)),
                String(format: "%.2f µs", filled / Double(devices) * 1e6),
                String(format: "%.2f µs", read / Double(reads) * 1e6), String(found),
            ])
        }
        let header = ["device id", "devices", "bytes each", "to apply", "to read a user", "found"]
        for line in Console.table(header, rows) { Console.out(line) }
    }

    private static var memoryBytes: Double { Double(ProcessStats.read(getpid())?.memoryBytes ?? 0) }
}
