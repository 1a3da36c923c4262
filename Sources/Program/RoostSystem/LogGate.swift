package import NIOCore

/// Allows one log line per source every ten seconds, for a bounded number of sources.
package struct LogGate {
    private static let interval = TimeAmount.seconds(10)
    private static let capacity = 256
    private var last: [String: NIODeadline] = [:]

    package init() {}

    package mutating func admits(_ source: String, at now: NIODeadline) -> Bool {
        if let before = last[source], now - before < Self.interval { return false }
        if last.count >= Self.capacity {
            last = last.filter { now - $0.value < Self.interval }
            // Still full: a flood from many addresses does not get a line each.
            if last.count >= Self.capacity { return false }
        }
        last[source] = now
        return true
    }
}
